#include "schema/resources/definition/yaml_file.h"
#include "schema/text/utf8.h"
#include "tests/fuzz/property.h"
#include "tests/fuzz/targets.h"

namespace writ::fuzz {

void documents(std::string_view input) {
  std::vector<JsonValue> values;
  try {
    values = YamlFile(read_documents(input, {.bytes = 1 << 20})).documents();
  } catch (const BadDocument& error) {
    require(error.line() >= 1 && is_utf8(error.what()), "an error has a line and a valid message");
    return;
  }
  for (const JsonValue& value : values) {
    const std::string json = json_text(value);
    const auto strict = parse_json(json);
    require(std::holds_alternative<JsonValue>(strict) && std::get<JsonValue>(strict) == value,
            "a document is valid JSON within the depth limit");
    if (value.string() == nullptr)
      require(YamlFile(json).documents() == std::vector{value}, "its JSON reads as the same value");
  }
}

}  // namespace writ::fuzz
