#include <boost/test/unit_test.hpp>

#include "tests/acceptance/support/in_parallel.h"
#include "tests/acceptance/support/resources.h"
#include "tools/client/resources.h"

namespace writ::test {
namespace {

using client::ResourceRefused;
using client::Resources;

const ResourceType kClientNote{"personal.example", "v1alpha1", "Note", "notes"};

JsonValue new_note(const std::string& name, const std::string& text) {
  JsonValue note;
  note["apiVersion"] = kClientNote.api_version();
  note["kind"] = kClientNote.kind;
  note["metadata"]["namespace"] = "v1";
  note["metadata"]["name"] = name;
  note["spec"]["text"] = text;
  return note;
}

JsonValue text_patch(const std::string& text) {
  JsonValue patch;
  patch["spec"]["text"] = text;
  return patch;
}

/// The cause of the error when `act` is refused; "" when it is not.
template <typename Act>
std::string cause_of(Act act) {
  try {
    act();
    return "";
  } catch (const ResourceRefused& e) {
    return e.cause;
  }
}

struct ClientFixture : ResourceFixture {
  client::Server server{"http://127.0.0.1:" + std::to_string(writ.port()), ""};
  Resources resources{server};
};

}  // namespace

BOOST_FIXTURE_TEST_SUITE(the_client_of_resources, ClientFixture)

BOOST_AUTO_TEST_CASE(counts_right_though_others_count_too) {
  constexpr int kClients = 4, kEach = 10;
  resources.create(new_note("counter", "0"));
  in_parallel(kClients, [&](int) {
    Resources own(server);
    for (int i = 0; i < kEach; ++i)
      client::retry_on_conflict(own, kClientNote, "v1", "counter", [](JsonValue note) {
        note["spec"]["text"] =
            std::to_string(std::stoi(std::string(note.text_at({"spec", "text"}))) + 1);
        return note;
      });
  });
  BOOST_TEST(resources.get(kClientNote, "v1", "counter").text_at({"spec", "text"}) ==
             std::to_string(kClients * kEach));
}

BOOST_AUTO_TEST_CASE(never_changes_another_object_with_the_same_name) {
  const JsonValue old = resources.create(new_note("n", "old"));
  resources.remove(old);
  resources.create(new_note("n", "new"));
  BOOST_TEST(cause_of([&] { resources.patch(old, text_patch("x")); }) ==
             "ResourceIncarnationChanged");
  BOOST_TEST(cause_of([&] { resources.replace(old); }) == "ResourceIncarnationChanged");
  BOOST_TEST(cause_of([&] { resources.remove(old); }) == "ResourceIncarnationChanged");
  BOOST_TEST(resources.get(kClientNote, "v1", "n").text_at({"spec", "text"}) == "new");
}

BOOST_AUTO_TEST_CASE(commits_all_or_nothing_and_names_the_operation) {
  const JsonValue note = resources.create(new_note("n", "1"));
  try {
    resources.commit({Resources::operation("patch", note, text_patch("2")),
                      Resources::operation("create", new_note("n", "3"))});
    BOOST_ERROR("a name that is taken was accepted");
  } catch (const ResourceRefused& e) {
    BOOST_TEST(e.cause == "ResourceAlreadyExists");
    BOOST_TEST(e.path == "operations[1]");
  }
  BOOST_TEST(resources.list(kClientNote, "v1").size() == 1u);
  BOOST_TEST(resources.get(kClientNote, "v1", "n").text_at({"spec", "text"}) == "1");
}

BOOST_AUTO_TEST_CASE(sets_one_condition_beside_those_of_others) {
  resources.create(new_note("n", "x"));
  in_parallel(3, [&](int number) {
    Resources own(server);
    const std::string type = "Ready" + std::to_string(number);
    client::set_condition(own, kClientNote, "v1", "n", {type, "False", "Starting", ""});
    client::set_condition(own, kClientNote, "v1", "n", {type, "True", "Started", "it runs"});
  });
  const JsonValue before = resources.get(kClientNote, "v1", "n");
  const JsonValue::Array& conditions = *before.find({"status", "conditions"})->array();
  BOOST_TEST(conditions.size() == 3u);
  for (const JsonValue& one : conditions) {
    BOOST_TEST(one.text_at({"status"}) == "True");
    BOOST_TEST(one.text_at({"lastTransitionTime"}) != "");
    BOOST_TEST(json_text(*one.find({"observedGeneration"})) == "1");
  }
  // Setting the same status again does not change the time.
  client::set_condition(resources, kClientNote, "v1", "n",
                        {"Ready1", "True", "Started", "it runs"});
  BOOST_TEST((resources.get(kClientNote, "v1", "n") == before));
}

BOOST_AUTO_TEST_CASE(gives_up_in_the_end_and_passes_other_errors_on) {
  resources.create(new_note("n", "0"));
  int tries = 0;
  const auto lose = [&](JsonValue note) {
    Resources(server).patch(note, text_patch(std::to_string(++tries)));
    note["spec"]["text"] = "mine";
    return note;
  };
  BOOST_TEST(cause_of([&] {
               client::retry_on_conflict(resources, kClientNote, "v1", "n", lose);
             }) == "ResourceVersionConflict");
  BOOST_TEST(tries == 10);
  const auto break_it = [&](JsonValue note) {
    ++tries;
    note["spec"]["text"] = 5;
    return note;
  };
  BOOST_TEST(cause_of([&] {
               client::retry_on_conflict(resources, kClientNote, "v1", "n", break_it);
             }) == "FieldValueTypeInvalid");
  BOOST_TEST(tries == 11);
}

BOOST_AUTO_TEST_SUITE_END()

}  // namespace writ::test
