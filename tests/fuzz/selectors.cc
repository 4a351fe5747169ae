#include "schema/resources/query/json_path.h"
#include "schema/resources/query/selector.h"
#include "schema/text/utf8.h"
#include "tests/fuzz/property.h"
#include "tests/fuzz/targets.h"

namespace writ::fuzz {
namespace {

const JsonValue& object() {
  static const JsonValue value = std::get<JsonValue>(parse_json(
      R"({"metadata":{"name":"n","namespace":"a","labels":{"a":"b","a/b":"","c":"d"}},"spec":{"topic":"tea","list":[{"type":"A","x":[1,2]},{"type":"B"}]}})"));
  return value;
}

/// Reads and runs it, and returns whether it selects the object.
template <typename Read>
bool chooses(const Read& read) {
  try {
    const Selector selector = read();
    const bool chosen = selector.matches(object());
    require(!selector.empty() || chosen, "without a term everything is chosen");
    return chosen;
  } catch (const BadSelector& e) {
    require(*e.what() != '\0' && is_utf8(e.what()), "a refusal has words");
    return false;
  }
}

}  // namespace

void selectors(std::string_view input) {
  if (!is_utf8(input)) return;  // parameters are text
  if (chooses([&] { return Selector::of_labels(input); }))
    require(chooses([&] { return Selector::of_labels(std::string(input) + ",c=d"); }) ||
                input.find_first_not_of(" ,") == std::string_view::npos,
            "another term that holds changes nothing");
  chooses([&] { return Selector::of_fields(input, {".spec.topic"}); });
  require(find_by_path(object(), input).size() <= 100, "a path finds what is there");
}

}  // namespace writ::fuzz
