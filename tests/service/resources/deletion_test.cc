#include <boost/test/unit_test.hpp>

#include "service/resources/lifecycle/deletion_worker.h"
#include "tests/service/resources/resource_process.h"
#include "tests/support/wait.h"

namespace writ::test {
namespace {

using Verb = ResourceOperation::Verb;

/// Notes that no one may delete while their text is `stay`.
Definition stubborn_notes() {
  Definition note = notes("{}").front();
  note.revision = 1;
  note.validate = [](const ResourceChange& change, ResourceLookup&) -> std::optional<RuleRefusal> {
    if (change.after != nullptr || change.before->text_at({"spec", "text"}) != "stay")
      return std::nullopt;
    return RuleRefusal{"Stubborn", "it stays", "spec.text"};
  };
  note.declaration = {};
  complete(&note);
  return note;
}

struct Owned {
  Owned() {
    create("top", "");
    create("low", "top", "stay");
    create("lowest", "low");
    create("other", "top");
  }

  ResourceOperation operation(Verb verb, const std::string& name) {
    const auto definitions = process.service.definitions();
    return {verb, {}, &definitions->all().front(), "v1", name, "", "", {}};
  }
  void create(const std::string& name, const std::string& owner, const std::string& text = "") {
    ResourceOperation one = operation(Verb::kCreate, name);
    one.body["spec"]["text"] = text;
    if (!owner.empty()) {
      JsonValue reference;
      reference["apiVersion"] = "personal.example/v1";
      reference["kind"] = "Note";
      reference["name"] = owner;
      one.body["metadata"]["ownerReferences"] = JsonValue::Array{reference};
    }
    process.service.write(process.context(), {one}, false);
  }
  /// The names, each with a star when it is being deleted.
  std::string names() {
    std::string all;
    process.service.list(
        process.context(), {process.service.definitions()->all().front().type}, [](Position) {},
        [&](std::string_view text, Position) {
          const auto note = std::get<JsonValue>(parse_json(text));
          all += std::string(note.text_at({"metadata", "name"})) +
                 (note.find({"metadata", "deletionTimestamp"}) == nullptr ? " " : "* ");
          return true;
        });
    return all;
  }

  TestDatabase database;
  ResourceProcess process{database, {stubborn_notes()}};
};

}  // namespace

BOOST_FIXTURE_TEST_CASE(an_owner_stays_marked_while_a_rule_keeps_its_child, Owned) {
  process.service.write(process.context(), {operation(Verb::kDelete, "top")}, false);
  BOOST_TEST(names() == "low lowest top* ");
  // A repeated request changes nothing until the rule allows it.
  BOOST_TEST(!process.service.finish_deletions(process.context(), {operation(Verb::kDelete, "top")})
                  .changed);
  ResourceOperation patch = operation(Verb::kMergePatch, "low");
  patch.body["spec"]["text"] = "go";
  process.service.write(process.context(), {patch}, false);
  BOOST_TEST(process.service.finish_deletions(process.context(), {operation(Verb::kDelete, "top")})
                 .changed);
  BOOST_TEST(names() == "");
}

// Only an administrator may ignore the finalizers of a type that nobody declares any more.
BOOST_FIXTURE_TEST_CASE(what_finalizers_hold_stays_when_its_type_is_retired, Owned) {
  ResourceOperation held = operation(Verb::kCreate, "held");
  held.body["metadata"]["finalizers"] = JsonValue::Array{"acme.example/cleanup"};
  process.service.write(process.context(), {held}, false);
  create("child", "held", "stay");
  process.service.write(process.context(), {operation(Verb::kDelete, "held")}, false);
  // If the row of a removed object disappears, the worker has finished a pass.
  Connection connection(database.app());
  connection.exec(
      "INSERT INTO writ.resource_control (uid, controller, key, data, version)"
      " SELECT gen_random_uuid(), 'c', key, '1', 1 FROM writ.resources WHERE name = 'other'");
  ResourceProcess retired(database, {});
  const DeletionWorker worker(retired.service, retired.pool, [](const std::string&) {});
  BOOST_REQUIRE(
      wait_until([&] { return connection.exec("SELECT FROM writ.resource_control").empty(); }));
  BOOST_TEST(names().find("held* ") != std::string::npos, names());
}

BOOST_FIXTURE_TEST_CASE(a_rule_that_refuses_the_deletion_itself_is_told, Owned) {
  BOOST_CHECK_EXCEPTION(
      process.service.write(process.context(), {operation(Verb::kDelete, "low")}, false),
      ResourceError, [](const ResourceError& e) { return e.causes.front().reason == "Stubborn"; });
  BOOST_TEST(names() == "low lowest other top ");
}

}  // namespace writ::test
