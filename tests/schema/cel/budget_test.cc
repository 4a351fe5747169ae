#include <boost/test/unit_test.hpp>
#include <chrono>

#include "schema/cel/access.h"
#include "tests/schema/cel/evaluate.h"
#include "tests/schema/resources/json.h"

namespace writ::test {
namespace {

/// Nested loops over ten numbers.
std::string looped(std::string inner, int loops) {
  for (int i = 0; i < loops; ++i)
    inner = "[0, 1, 2, 3, 4, 5, 6, 7, 8, 9].all(x" + std::to_string(i) + ", " + inner + ")";
  return inner;
}

/// A list that contains the previous one twice, and so on: cheap to make, endless to visit.
const std::string kShared = "[[1]]" + repeated(".map(x, [x, x])", 40);

const std::string kLong = "'" + std::string(20'000, 'a') + "'";

BOOST_AUTO_TEST_SUITE(cel_budget)

BOOST_AUTO_TEST_CASE(no_expression_escapes_the_budget) {
  struct Row {
    const char* name;
    std::string expression;
  };
  const Row rows[] = {
      {"shared lists are compared", "[" + kShared + "].all(y, y == y)"},
      {"shared lists are searched", "[" + kShared + "].all(y, y in [y])"},
      {"an output is larger than its input", kLong + ".replace('', " + kLong + ") == ''"},
      {"shared lists are printed", "'%s'.format([" + kShared + "]) == ''"},
      {"shared lists are flattened", kShared + ".flatten(100) == []"},
      {"a range is huge", "lists.range(9223372036854775807) == []"},
      {"many elements are distinct", "lists.range(10000).distinct() == []"},
      {"lists are sorted in loops", looped("lists.range(1000 + x0).sortBy(e, -e) != []", 3)},
      {"a text doubles", "['aaaaaaaa']" + repeated(".map(x, x + x)", 30) + " == []"},
      {"a list doubles", "[[1]]" + repeated(".map(x, x + x)", 30) + " == []"},
      {"texts are joined in loops", looped("['a', 'b'].join(" + kLong + ") != ''", 6)},
      {"loops are within each other", looped("true", 8)},
      {"errors are absorbed in loops", looped("1 / 0 == 1 || true", 8)},
      {"patterns are made in loops", looped("'a'.matches('a' + string(x0)) || true", 6)},
      {"a pattern is searched for again and again",
       "[" + kLong + "].all(x, x.findAll('a.*b|a').size() == 20000)"},
      {"a list is summed up in loops", looped("[1, 2, 3, 4, 5, 6, 7, 8, 9].sum() == 45", 7)},
  };
  for (const Row& row : rows) {
    const auto begun = std::chrono::steady_clock::now();
    BOOST_TEST(evaluate(row.expression) == "exhausted", row.name);
    // Usually far less than 0.1 s; but sanitizers and other work on the machine take time.
    BOOST_TEST((std::chrono::steady_clock::now() - begun < std::chrono::seconds(5)), row.name);
  }
}

BOOST_AUTO_TEST_CASE(nothing_catches_an_exhausted_budget) {
  const std::string costly = "(" + looped("true", 8) + ")";
  for (const std::string& expression :
       {costly + " || true", "true && " + costly + " || true", costly + " && false",
        "[1, 2].exists(x, x == 2 || " + costly + ")",
        "[1, 2].all(x, x == 3 && " + costly + " || " + costly + ")",
        "optional.of(" + costly + ").orValue(true)", "optional.none().orValue(" + costly + ")",
        "[" + costly + "][?5].orValue(true)", "has({'a': " + costly + "}.a)",
        costly + " ? true : true"})
    BOOST_TEST(evaluate(expression) == "exhausted", expression.substr(expression.size() - 40));
}

BOOST_AUTO_TEST_CASE(a_spent_budget_stays_spent) {
  const cel::Program costly(looped("true", 8), {}), cheap("1 == 1", {});
  cel::Evaluation evaluation;
  BOOST_CHECK_THROW(costly.evaluate({}, evaluation), cel::Exhausted);
  BOOST_CHECK_THROW(cheap.evaluate({}, evaluation), cel::Exhausted);
}

BOOST_AUTO_TEST_CASE(costs_are_the_same_each_time) {
  const JsonValue object = json(R"({"b": [1, "two", {"c": 3}], "a": {"z": 1, "y": 2}})");
  cel::Environment environment;
  environment.variables = {{"self"}};
  const cel::Program program("self == self && self.all(k, v, k < 'c') && size(self.a) == 2",
                             environment);
  const auto cost = [&] {
    cel::Evaluation evaluation;
    const std::int64_t before = evaluation.steps_left();
    const cel::Value self = cel::see(object, nullptr, evaluation);
    BOOST_TEST(program.evaluate({&self, 1}, evaluation).get<bool>());
    return before - evaluation.steps_left();
  };
  BOOST_TEST(cost() == cost());
  BOOST_TEST(cost() > 20);
  BOOST_TEST(cost() < 100);
}

BOOST_AUTO_TEST_CASE(memory_has_a_limit_of_its_own) {
  const cel::Limits limits{1'000'000'000, 1 << 20};
  BOOST_TEST(evaluate("['aaaaaaaa']" + repeated(".map(x, x + x)", 15) + "[0].size()", limits) ==
             "262144");
  BOOST_TEST(evaluate("['aaaaaaaa']" + repeated(".map(x, x + x)", 16) + "[0].size()", limits) ==
             "exhausted");
  // Also while a list is still being made.
  BOOST_TEST(evaluate("size([" + kLong + "].map(x, x.split('')).map(l, l.map(a, l.map(b, b))))",
                      limits) == "exhausted");
}

BOOST_AUTO_TEST_CASE(lists_cannot_be_too_deep_within_each_other) {
  // Each step wraps its value 50 times, so that a short chain makes a value that could overflow the
  // stack.
  const std::string wrap = ".map(x, " + repeated("[", 50) + "x" + repeated("]", 50) + ")";
  BOOST_TEST(evaluate("[[1]" + repeated(wrap, 4) + "].all(y, y == y)") == "true");
  BOOST_TEST(evaluate("[[1]" + repeated(wrap, 60) + "].all(y, y == y)") == "exhausted");
  const std::string optional =
      ".map(x, " + repeated("optional.of(", 50) + "x" + repeated(")", 50) + ")";
  BOOST_TEST(evaluate("[[1]" + repeated(optional, 60) + "].all(y, y == y)") == "exhausted");
}

BOOST_AUTO_TEST_CASE(what_the_host_answers_is_charged_by_its_size) {
  JsonValue::Array many(10'000, JsonValue("value"));
  const JsonValue large(many), small(JsonValue::Array{1});
  cel::Environment environment;
  environment.look_ups = {{"objects.list", 1, 1}};
  const cel::Program program("objects.list('large').size() + objects.list('small').size() > 0",
                             environment);
  const auto cost = [&](const JsonValue& answer) {
    cel::Evaluation evaluation(
        {}, [&](auto&&, auto&&, cel::Evaluation& mine) { return cel::see(answer, nullptr, mine); });
    program.evaluate({}, evaluation);
    return 1'000'000 - evaluation.steps_left();
  };
  BOOST_TEST(cost(small) > 2'000);
  BOOST_TEST(cost(large) > 22'000);
}

BOOST_AUTO_TEST_SUITE_END()

}  // namespace
}  // namespace writ::test
