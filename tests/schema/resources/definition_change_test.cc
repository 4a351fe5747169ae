#include "schema/resources/definition/definition_change.h"

#include <boost/test/unit_test.hpp>

#include "tests/schema/resources/json.h"

namespace writ {
namespace {

using test::json;

/// A declaration whose objects have a member `x` with this schema.
JsonValue declared(const std::string& x) {
  return json(
      R"({"kind": "A", "namespaced": true, "schema": {"type": "object", "properties": {"x": )" + x +
      "}}}");
}

BOOST_AUTO_TEST_SUITE(definition_change)

BOOST_AUTO_TEST_CASE(only_what_would_lose_something_is_refused) {
  struct Row {
    const char* older;
    const char* newer;
    const char* reason;
  };
  const char* const object = R"({"type": "object", "properties": {"a": {"type": "string"}}})";
  const Row rows[] = {
      {object, object, ""},
      {object, R"({"type": "object", "properties": {"a": {"type": "string", "maxLength": 1},
                    "b": {"type": "string"}}})",
       ""},
      {object, R"({"type": "object"})", "x.a: the field is removed"},
      {object, R"({"type": "object", "x-kubernetes-preserve-unknown-fields": true})", ""},
      {object, R"({"type": "object", "additionalProperties": {"type": "string"}})", ""},
      {object, R"({"type": "object", "additionalProperties": {"type": "integer"}})",
       "x.a: the type changes from string to integer"},
      {object, R"({"type": "object", "required": ["a"], "properties": {"a": {"type": "string"}}})",
       "x.a: the field is newly required and has no default"},
      {object, R"({"type": "object", "required": ["a"],
                    "properties": {"a": {"type": "string", "default": ""}}})",
       ""},
      {R"({"type": "object", "additionalProperties": {"type": "string"}})", object,
       "x.*: the fields are removed"},
      {R"({"type": "object", "x-kubernetes-preserve-unknown-fields": true})", object,
       "x: fields that the schema does not name would be removed"},
      {R"({"type": "integer"})", R"({"type": "number"})", ""},
      {R"({"type": "number"})", R"({"type": "integer"})",
       "x: the type changes from number to integer"},
      {R"({"type": "string"})", R"({"x-kubernetes-int-or-string": true})", ""},
      {R"({"x-kubernetes-int-or-string": true})", R"({"type": "string"})",
       "x: the type changes from int-or-string to string"},
      {R"({"type": "string"})", R"({"type": "string", "nullable": true})", ""},
      {R"({"type": "string", "nullable": true})", R"({"type": "string"})",
       "x: null is no longer allowed"},
      {R"({"type": "array", "items": {"type": "string"}})",
       R"({"type": "array", "items": {"type": "boolean"}})",
       "x[*]: the type changes from string to boolean"},
      {R"({"type": "array", "items": {"type": "string"}})",
       R"({"type": "array", "items": {"type": "string"}, "x-kubernetes-list-type": "set"})",
       "x: the list's type or keys change"},
      {R"({"type": "array", "items": {"type": "string"}, "x-kubernetes-list-type": "set"})",
       R"({"type": "array", "items": {"type": "string"}})", ""},
      {R"({"type": "object", "x-kubernetes-embedded-resource": true, "properties": {"a": {"type": "string"}}})",
       object, "x: is no longer an embedded resource"},
  };
  for (const Row& row : rows) {
    const std::string expected =
        *row.reason == '\0'
            ? ""
            : std::string(row.reason) + "; declare a new version of the API for that";
    BOOST_TEST(find_broken_promises(declared(row.older), declared(row.newer)) == expected,
               row.older << " becomes " << row.newer);
  }
}

BOOST_AUTO_TEST_CASE(all_reasons_are_told) {
  JsonValue newer = declared(R"({"type": "integer"})");
  newer["namespaced"] = false;
  newer["kind"] = "B";
  BOOST_TEST(
      find_broken_promises(declared(R"({"type": "string"})"), newer) ==
      "kind: changes from \"A\" to \"B\"; declare a new version of the API for that\n"
      "namespaced: changes from true to false; declare a new version of the API for that\n"
      "x: the type changes from string to integer; declare a new version of the API for that");
  newer["schema"] = JsonValue();
  newer["kind"] = "A";
  newer["namespaced"] = true;
  BOOST_TEST(find_broken_promises(declared(R"({"type": "string"})"), newer) == "");
  BOOST_TEST(find_broken_promises(newer, declared(R"({"type": "string"})")) ==
             "the object: fields that the schema does not name would be removed; declare a new "
             "version of the API for that");
}

BOOST_AUTO_TEST_SUITE_END()

}  // namespace
}  // namespace writ
