#include "schema/cel/view.h"

#include <boost/test/unit_test.hpp>

#include "schema/cel/access.h"
#include "schema/cel/program.h"
#include "tests/schema/cel/typed.h"
#include "tests/schema/resources/json.h"

namespace writ::test {
namespace {

using cel::View;

View scalar(View::Type type) {
  View view;
  view.type = type;
  return view;
}

View list_of(View items, View::ListType type = View::ListType::kAtomic,
             std::vector<std::string> keys = {}) {
  View view;
  view.type = View::Type::kList;
  view.items = std::make_unique<const View>(std::move(items));
  view.list_type = type;
  view.keys = std::move(keys);
  return view;
}

View object_of(std::map<std::string, View, std::less<>> members) {
  View view;
  view.type = View::Type::kObject;
  view.members = std::move(members);
  return view;
}

/// Members cannot be copied out of a list of initial values.
template <typename... Rest>
void add(View* object, const char* name, View view, Rest... rest) {
  object->members.emplace(name, std::move(view));
  if constexpr (sizeof...(rest) > 0) add(object, std::move(rest)...);
}

View view_of_object() {
  View port = object_of({});
  add(&port, "name", scalar(View::Type::kScalar), "port", scalar(View::Type::kScalar));
  View labels;
  labels.type = View::Type::kMap;
  labels.items = std::make_unique<const View>(scalar(View::Type::kScalar));
  View object = object_of({});
  add(&object, "ratio", scalar(View::Type::kDouble), "count", scalar(View::Type::kScalar), "day",
      scalar(View::Type::kDate), "at", scalar(View::Type::kDateTime), "wait",
      scalar(View::Type::kDuration), "data", scalar(View::Type::kBytes), "labels",
      std::move(labels));
  add(&object, "a-b", scalar(View::Type::kScalar), "namespace", scalar(View::Type::kScalar), "gone",
      scalar(View::Type::kScalar), "any", View(), "tags",
      list_of(scalar(View::Type::kScalar), View::ListType::kSet), "ports",
      list_of(std::move(port), View::ListType::kMap, {"name"}), "times",
      list_of(scalar(View::Type::kDateTime)));
  return object;
}

const JsonValue kObject = json(R"({
  "ratio": 1, "count": 1, "day": "2024-02-29", "at": "2024-02-29T01:00:00+01:00", "wait": "90s",
  "data": "YWI=", "labels": {"a-b": "x", "none": null}, "a-b": 2, "namespace": "n", "gone": null,
  "any": {"x": 1}, "tags": ["a", "b"], "unknown": 1, "times": ["2024-01-01T00:00:00Z", null],
  "ports": [{"name": "http", "port": 80}, {"name": "https", "port": 443}]})");
const JsonValue kBefore = json(R"({
  "tags": ["b", "a"], "ports": [{"name": "https", "port": 443}, {"name": "http", "port": 80}]})");

std::string outcome(const std::string& expression) {
  static const View view = view_of_object();
  cel::Environment environment;
  environment.variables = {{"self", &view}, {"oldSelf", &view, true}};
  cel::Evaluation evaluation;
  const std::array variables = {cel::see(kObject, &view, evaluation),
                                evaluation.make_optional(cel::see(kBefore, &view, evaluation))};
  try {
    const cel::Program program(expression, environment);
    return typed_text(program.evaluate(variables, evaluation), evaluation);
  } catch (const cel::BadExpression& bad) {
    return bad.what();
  }
}

BOOST_AUTO_TEST_SUITE(cel_view)

BOOST_AUTO_TEST_CASE(values_have_the_types_of_their_schema) {
  struct Row {
    const char* expression;
    const char* value;
  };
  const Row rows[] = {
      {"self.ratio", R"({"double":1})"},
      {"self.count", "1"},
      {"self.day", R"({"timestamp":"2024-02-29T00:00:00Z"})"},
      {"self.at == timestamp('2024-02-29T00:00:00Z')", "true"},
      {"self.wait > duration('1m')", "true"},
      {"self.data", R"({"bytes":"6162"})"},
      {"self.times[0].getMonth()", "0"},
      {"self.any.x", "1"},
      // Null members count as missing, except in lists and maps.
      {"has(self.gone)", "false"},
      {"self.?gone.hasValue()", "false"},
      {"self.gone", "error"},
      {"self.times[1] == null", "true"},
      {"self.labels.none == null", "true"},
      {"'gone' in self || 'unknown' in self", "false"},
      {"self.size()", "13"},
      // Names of fields are escaped, keys of maps are not.
      {"self.a__dash__b", "2"},
      {"self.__namespace__", "\"n\""},
      {"self.labels['a-b']", "\"x\""},
      // Sets and keyed lists have no order, and `+` unites them.
      {"self.tags == oldSelf.value().tags", "true"},
      {"self.ports == oldSelf.value().ports", "true"},
      {"self.tags == ['b', 'a']", "true"},
      {"self.tags == ['b', 'c']", "false"},
      {"self.tags + ['b', 'c', 'c']", R"(["a","b","c"])"},
      {"(self.tags + ['c']) == ['c', 'b', 'a']", "true"},
      {"(self.ports + [{'name': 'http', 'port': 81}]).map(p, p.port)", "[81,443]"},
      {"(self.ports + [{'name': 'new', 'port': 1}]).size()", "3"},
      {"oldSelf.tags.hasValue() && !oldSelf.?count.hasValue()", "true"},
  };
  for (const Row& row : rows) BOOST_TEST(outcome(row.expression) == row.value, row.expression);
}

BOOST_AUTO_TEST_CASE(fields_that_the_schema_does_not_have_are_refused) {
  struct Row {
    const char* expression;
    const char* error;
  };
  const Row rows[] = {
      {"self.unknown", "line 1, column 6: `self` has no field `unknown`"},
      {"has(self.cuont)", "line 1, column 10: `self` has no field `cuont`; did you mean `count`?"},
      {"self.?cuont.hasValue()",
       "line 1, column 7: `self` has no field `cuont`; did you mean `count`?"},
      {"self.namespace == 'n'", "true"},
      {"self.count.x", "line 1, column 12: `self.count` has no fields"},
      {"self.ports.all(p, p.prot > 0)",
       "line 1, column 21: `p` has no field `prot`; did you mean `port`?"},
      {"self.ports.filter(p, true)[0].prot",
       "line 1, column 31: this value has no field `prot`; did you mean `port`?"},
      {"self.ports.all(i, p, p.prot > i)",
       "line 1, column 24: `p` has no field `prot`; did you mean `port`?"},
      {"oldSelf.?ports.optMap(l, l[0].prot)",
       "line 1, column 31: this value has no field `prot`; did you mean `port`?"},
      {"oldSelf.?ports.orValue([])[0].prot",
       "line 1, column 31: this value has no field `prot`; did you mean `port`?"},
      {"self.ports.name", "line 1, column 12: `self.ports` has no fields"},
  };
  for (const Row& row : rows) BOOST_TEST(outcome(row.expression) == row.error, row.expression);
}

BOOST_AUTO_TEST_CASE(each_name_has_one_spelling) {
  struct Row {
    const char* name;
    const char* escaped;
  };
  const Row rows[] = {
      {"plain", "plain"},
      {"a-b", "a__dash__b"},
      {"a.b/c", "a__dot__b__slash__c"},
      {"a__b", "a__underscores__b"},
      {"namespace", "__namespace__"},
      {"in", "__in__"},
      {"_", "_"},
      {"___", "__underscores___"},
  };
  for (const Row& row : rows) {
    BOOST_TEST(cel::escaped_name(row.name) == row.escaped);
    BOOST_TEST(cel::unescaped_name(row.escaped).value_or("?") == row.name);
  }
  for (const char* const none : {"a__b", "__plain__", "__", "a-b"})
    BOOST_TEST(!cel::unescaped_name(none), none);
}

BOOST_AUTO_TEST_SUITE_END()

}  // namespace
}  // namespace writ::test
