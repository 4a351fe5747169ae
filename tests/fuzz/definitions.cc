#include "schema/resources/definition/declaration.h"
#include "schema/resources/definition/definition_change.h"
#include "schema/resources/definition/definition_file.h"
#include "tests/fuzz/property.h"
#include "tests/fuzz/targets.h"

namespace writ::fuzz {
namespace {

std::vector<Definition> read(std::string_view input) {
  try {
    return read_definitions({{"file", std::string(input)}});
  } catch (const BadDefinition& error) {
    const std::string_view message = error.what();
    require(message.starts_with("file:") && message[5] >= '1' && message[5] <= '9',
            "a refusal has a file and a line");
    return {};
  }
}

void check_schema(const Schema& schema) {
  JsonValue object = JsonValue::Object{{"spec", JsonValue::Object()}, {"gone", 1}};
  const Schema::Outcome first = schema.normalise(object, nullptr);
  if (!first.faults.empty() && first.faults[0].reason == "FieldValueTooLong") return;  // unfinished
  const std::string once = json_text(object);
  JsonValue before = object;
  const Schema::Outcome again = schema.skipping_unchanged_values().normalise(object, &before);
  require(json_text(object) == once, "what is normalised stays as it is");
  require(again.unknown.empty(), "and has no unknown fields");
  require(again.faults.empty(), "and what does not change has no faults");
}

}  // namespace

void definitions(std::string_view input) {
  for (const Definition& definition : read(input)) {
    const JsonValue& declaration = definition.declaration;
    require(find_broken_promises(declaration, declaration).empty(), "a type may stay as it is");
    const auto parsed = parse_json(json_text(declaration));
    const JsonValue* const read_back = std::get_if<JsonValue>(&parsed);
    require(read_back != nullptr && *read_back == declaration, "the log can hold a declaration");
    check_schema(definition.schema);
    check_schema(read_declaration(declaration).schema);
  }
}

}  // namespace writ::fuzz
