#include <boost/test/unit_test.hpp>
#include <fstream>

#include "schema/cel/program.h"
#include "tests/schema/cel/typed.h"
#include "tests/schema/resources/json.h"

namespace writ::test {
namespace {

/// What an expression gives, in the form of `typed_text`.
std::string outcome(const JsonValue& row, cel::Evaluation& evaluation) {
  cel::Environment environment;
  std::vector<cel::Value> variables;
  if (const JsonValue* const given = row.find({"vars"}))
    for (const auto& [name, value] : *given->object()) {
      environment.variables.push_back({name});
      variables.push_back(read_typed(value, evaluation));
    }
  if (const JsonValue* const absent = row.find({"absent"}))
    for (const JsonValue& name : *absent->array()) {
      environment.variables.push_back({*name.string()});
      variables.push_back(cel::Error{"absent"});
    }
  if (const JsonValue* const failing = row.find({"failing"}))
    for (const JsonValue& name : *failing->array())
      environment.look_ups.push_back({*name.string(), 0, 1});
  const cel::Value expression = read_typed(*row.find({"expr"}), evaluation);
  try {
    const cel::Program program(expression.get<std::string_view>(), environment);
    return typed_text(program.evaluate(variables, evaluation), evaluation);
  } catch (const cel::BadExpression&) {
    return "error";
  }
}

}  // namespace

BOOST_AUTO_TEST_SUITE(cel_cases)

BOOST_AUTO_TEST_CASE(each_expression_gives_what_the_reference_says) {
  std::ifstream file(WRIT_SOURCE_DIR "/tests/schema/cel/cases.jsonl");
  std::string line;
  std::getline(file, line);  // about the file
  int rows = 0;
  for (; std::getline(file, line); ++rows) {
    const JsonValue row = json(line);
    cel::Evaluation evaluation({}, [](auto&&...) { return cel::Error{"fails"}; });
    const JsonValue* const value = row.find({"value"});
    const std::string expected =
        value == nullptr ? "error" : typed_text(read_typed(*value, evaluation), evaluation);
    BOOST_TEST(outcome(row, evaluation) == expected, line);
  }
  BOOST_TEST(rows > 1700);
}

BOOST_AUTO_TEST_SUITE_END()

}  // namespace writ::test
