// Loads definitions of well-known projects, and checks that they judge objects as the projects
// intend.
//
// known/NAME.yaml is a definition, reduced to the parts with rules, followed by a document with an
// `object` that it accepts and `cases`. Each case is a `change` of that object, a merge patch, and
// the expected `faults`. With `before`, also a merge patch, it is an update of that other object.

#include <algorithm>
#include <boost/test/unit_test.hpp>
#include <filesystem>
#include <fstream>
#include <iterator>

#include "schema/json/merge_patch.h"
#include "schema/resources/definition/definition_file.h"
#include "schema/resources/definition/yaml_file.h"

namespace writ {
namespace {

/// One object, and what is expected of it.
struct Case {
  std::string name;
  JsonValue object, before;  // null when there was nothing before
  std::string faults;        // one a line
};

struct Known {
  std::string name;
  JsonValue schema;
  std::vector<Case> cases;
};

std::string faults_of(const Schema& schema, const Case& tried) {
  JsonValue object = tried.object;
  const bool is_new = tried.before.is_null();
  const Schema::Outcome outcome = schema.normalise(object, is_new ? nullptr : &tried.before);
  std::string text;
  for (const std::string& path : outcome.unknown) text += "unknown field " + path + "\n";
  for (const SchemaFault& fault : outcome.faults) text += fault.message + "\n";
  return text;
}

JsonValue with_change(JsonValue object, const JsonValue* change) {
  if (change != nullptr) apply_merge_patch(object, *change);
  return object;
}

std::vector<Case> read_cases(const JsonValue& document, const Schema& schema) {
  const JsonValue& object = *document.find({"object"});
  std::vector<Case> cases = {{"the object itself", object, {}, ""}};
  for (const JsonValue& declared : *document.find({"cases"})->array()) {
    Case one{std::string(declared.text_at({"name"})),
             with_change(object, declared.find({"change"})),
             {},
             ""};
    if (const JsonValue* const before = declared.find({"before"})) {
      one.before = with_change(object, before);
      schema.normalise(one.before, nullptr);  // as it would be stored
    }
    if (const JsonValue* const faults = declared.find({"faults"}))
      for (const JsonValue& fault : *faults->array()) one.faults += *fault.string() + "\n";
    cases.push_back(std::move(one));
  }
  return cases;
}

std::vector<Known> read_all() {
  std::vector<Known> all;
  const std::filesystem::path folder = WRIT_SOURCE_DIR "/tests/schema/resources/known";
  for (const auto& entry : std::filesystem::directory_iterator(folder)) {
    std::ifstream in(entry.path());
    const std::string text(std::istreambuf_iterator<char>(in), {});
    const std::string name = entry.path().filename();
    const auto definitions = read_definitions({{name, text.substr(0, text.find("\n---\n") + 1)}});
    const Schema& schema = definitions.at(0).schema;
    const YamlFile documents(text);
    all.push_back({name, schema.declaration(), read_cases(documents.documents().at(1), schema)});
  }
  std::ranges::sort(all, {}, &Known::name);
  return all;
}

/// The expressions of all rules in a schema.
void find_rules(JsonValue& at, std::vector<std::string*>* rules) {
  if (JsonValue::Array* const elements = at.array())
    for (JsonValue& element : *elements) find_rules(element, rules);
  if (at.object() == nullptr) return;
  for (auto& [name, value] : *at.object()) {
    if (name == "x-kubernetes-validations")
      for (JsonValue& rule : *value.array()) rules->push_back(rule["rule"].string());
    else
      find_rules(value, rules);
  }
}

BOOST_AUTO_TEST_SUITE(known_definitions)

BOOST_AUTO_TEST_CASE(they_judge_objects_as_their_projects_mean_it) {
  const std::vector<Known> all = read_all();
  BOOST_TEST(all.size() >= 10u);
  for (const Known& known : all) {
    const Schema schema(known.schema);
    for (const Case& tried : known.cases) {
      const std::string faults = faults_of(schema, tried);
      BOOST_TEST(faults == tried.faults, known.name << ", " << tried.name << ":\n" << faults);
    }
  }
}

/// A rule that always or never passes must be noticed. A rule about immutable values runs only
/// after a change.
BOOST_AUTO_TEST_CASE(each_rule_accepts_one_of_the_objects_and_refuses_one) {
  for (Known& known : read_all()) {
    std::vector<std::string*> rules;
    find_rules(known.schema, &rules);
    for (std::string* const rule : rules) {
      const std::string expression = *rule;
      const bool compares = expression.find("oldSelf") != std::string::npos;
      *rule = compares ? "oldSelf == oldSelf" : "true";
      const Schema holds(known.schema);
      *rule = compares ? "oldSelf != oldSelf" : "false";
      const Schema fails(known.schema);
      *rule = expression;
      const bool refuses = std::ranges::any_of(
          known.cases, [&](const Case& one) { return faults_of(holds, one) != one.faults; });
      const bool accepts = std::ranges::any_of(known.cases, [&](const Case& one) {
        return one.faults.empty() && !faults_of(fails, one).empty();
      });
      BOOST_TEST(refuses, known.name << ": nothing is refused by " << expression);
      BOOST_TEST((accepts || expression == "self == oldSelf"),
                 known.name << ": nothing is accepted by " << expression);
    }
  }
}

BOOST_AUTO_TEST_SUITE_END()

}  // namespace
}  // namespace writ
