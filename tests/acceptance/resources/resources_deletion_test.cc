#include <boost/test/unit_test.hpp>

#include <atomic>

#include "tests/acceptance/support/in_parallel.h"
#include "tests/acceptance/support/log_checks.h"
#include "tests/acceptance/support/resources.h"
#include "tests/support/wait.h"

namespace writ::test {
namespace {

/// A reference to an owner; without a uid the server finds it.
std::string owned_by(const std::string& kind, const std::string& name,
                     const std::string& uid = "") {
  std::string text = R"({"apiVersion":"personal.example/v1alpha1","kind":")" + kind;
  text += R"(","name":")" + name + R"(")";
  return text + (uid.empty() ? "" : R"(,"uid":")" + uid + R"(")") + "}";
}

/// The operation that creates an object in the namespace `a` with these owners.
std::string create(const std::string& kind, const std::string& name, const std::string& owners) {
  return R"({"op":"create","apiVersion":"personal.example/v1alpha1","kind":")" + kind +
         R"(","namespace":"a","object":{"metadata":{"name":")" + name + R"(","ownerReferences":[)" +
         owners + R"(]},"spec":{"text":"x"}}})";
}

struct Family : ResourceFixture {
  void make(const std::vector<std::string>& operations) {
    std::string all;
    for (const std::string& one : operations) all += (all.empty() ? "" : ",") + one;
    const HttpAnswer made = client.commit("[" + all + "]");
    BOOST_REQUIRE_MESSAGE(made.status == 200, made.body);
  }
  /// One that owns `count` notes, 99 in a commit.
  void make_many(const std::string& owner, int count) {
    make({create("Note", owner, "")});
    for (int made = 0; made < count;) {
      std::vector<std::string> operations;
      for (; made < count && operations.size() < 99; ++made)
        operations.push_back(
            create("Note", owner + "-" + std::to_string(made), owned_by("Note", owner)));
      make(operations);
    }
  }
  HttpAnswer remove(const std::string& path) { return client.call("DELETE", path); }
  bool is_there(const std::string& path) { return client.get(path).status == 200; }
  std::size_t left(const std::string& kind = "notes") {
    return client.get(kApi + "namespaces/a/" + kind).json().at("items").elements().size();
  }
  /// The result of `verify` for the resources, their indexes and totals.
  std::string verified() const {
    const WritRun run = run_writ({"verify", "--database-url", database.app()});
    return run.status == 0 ? "" : run.out + run.err;
  }
};

const std::string kTask = task_path("a", "t");

}  // namespace

BOOST_FIXTURE_TEST_SUITE(a_deletion, Family)

BOOST_AUTO_TEST_CASE(takes_with_it_all_that_the_object_owns_in_one_change) {
  make({create("Note", "top", ""), create("Note", "middle", owned_by("Note", "top")),
        create("Note", "low", owned_by("Note", "middle")), create("Note", "other", "")});
  const Json low = client.get(note_path("a", "low")).json();
  BOOST_TEST(low.at("metadata").at("ownerReferences").elements().at(0).at("uid").text() ==
             uid_of(client.get(note_path("a", "middle"))));
  BOOST_TEST(remove(note_path("a", "top")).status == 200);
  BOOST_TEST(left() == 1u);
  const auto removals = query(database.app(),
                              "SELECT stream, command_id, actor FROM events WHERE type = "
                              "'resource.removed' ORDER BY position");
  BOOST_REQUIRE(removals.size() == 3u);
  BOOST_TEST(removals[0][0].ends_with("/low"));
  BOOST_TEST(removals[2][0].ends_with("/top"));
  BOOST_TEST(removals[0][1] == removals[2][1]);
  BOOST_TEST(removals[0][2] == removals[2][2]);
  BOOST_TEST(verified() == "");
}

BOOST_AUTO_TEST_CASE(leaves_what_has_another_owner) {
  make({create("Note", "one", ""), create("Note", "two", ""),
        create("Note", "child", owned_by("Note", "one") + "," + owned_by("Note", "two"))});
  remove(note_path("a", "one"));
  BOOST_TEST(is_there(note_path("a", "child")));
  remove(note_path("a", "two"));
  BOOST_TEST(left() == 0u);
}

BOOST_AUTO_TEST_CASE(waits_for_finalizers_and_marks_what_is_owned) {
  make({create("Task", "t", ""), create("Task", "child", owned_by("Task", "t")),
        create("Note", "n", owned_by("Task", "t"))});
  const HttpAnswer marked = remove(kTask);
  BOOST_TEST(marked.status == 200);
  BOOST_TEST(text_at(marked.json(), {"metadata", "deletionTimestamp"}) != "");
  BOOST_TEST(left() == 0u);
  const HttpAnswer child = client.get(task_path("a", "child"));
  BOOST_TEST(text_at(child.json(), {"metadata", "deletionTimestamp"}) != "");
  const std::string before = head();
  BOOST_TEST(remove(kTask).body == marked.body);
  BOOST_TEST(head() == before);
  const std::string release = R"({"metadata":{"finalizers":null}})";
  BOOST_TEST(client.call("PATCH", kTask, release).status == 200);
  BOOST_TEST(!is_there(kTask));
  BOOST_TEST(client.call("PATCH", task_path("a", "child"), release).status == 200);
  BOOST_TEST(left("tasks") == 0u);
  BOOST_TEST(verified() == "");
}

BOOST_AUTO_TEST_CASE(lets_two_controllers_remove_their_finalizers_at_once) {
  for (int i = 0; i < 10; ++i) {
    BOOST_REQUIRE(client
                      .call("POST", note_path("a"),
                            R"({"metadata":{"name":"n","finalizers":["a.b/one","a.b/two"]},)"
                            R"("spec":{"text":"x"}})")
                      .status == 201);
    remove(note_path("a", "n"));
    in_parallel(2, [&](int number) {
      ResourceClient controller(writ.port());
      const std::string mine = number == 0 ? "a.b/one" : "a.b/two";
      for (;;) {
        Json object = controller.get(note_path("a", "n")).json();
        Json rest = Json::parse("[]");
        std::string others;
        for (const Json& name : object.at("metadata").at("finalizers").elements())
          if (name.text() != mine) others += (others.empty() ? "\"" : ",\"") + name.text() + "\"";
        const HttpAnswer answer =
            controller.call("PATCH", note_path("a", "n"),
                            R"({"metadata":{"resourceVersion":")" +
                                text_at(object, {"metadata", "resourceVersion"}) +
                                R"(","finalizers":[)" + others + "]}}");
        if (answer.status == 200) return;
        require(answer.status == 409, answer.body);
      }
    });
    BOOST_TEST(!is_there(note_path("a", "n")));
  }
}

BOOST_AUTO_TEST_CASE(of_much_that_is_owned_goes_on_by_itself) {
  make_many("top", 250);
  const HttpAnswer marked = remove(note_path("a", "top"));
  BOOST_TEST(text_at(marked.json(), {"metadata", "deletionTimestamp"}) != "");
  BOOST_TEST(wait_until([&] { return left() == 0; }));
  BOOST_TEST(verified() == "");
}

BOOST_AUTO_TEST_CASE(of_large_objects_goes_on_in_smaller_steps) {
  make({create("Note", "top", "")});
  for (int i = 0; i < 20; ++i) {
    const HttpAnswer made =
        client.call("POST", note_path("a"),
                    R"({"metadata":{"ownerReferences":[)" + owned_by("Note", "top") +
                        R"(]},"spec":{"text":")" + std::string(1'000'000, 'x') + R"("}})");
    BOOST_REQUIRE_MESSAGE(made.status == 201, made.status << made.body.substr(0, 300));
  }
  BOOST_TEST(remove(note_path("a", "top")).status == 200);
  BOOST_TEST(wait_until([&] { return !is_there(note_path("a", "top")); }));
  BOOST_TEST(left() == 0u);
}

BOOST_AUTO_TEST_CASE(follows_a_chain_of_any_length) {
  constexpr int kLinks = 10'000;
  for (int made = 0; made < kLinks;) {
    std::vector<std::string> operations;
    for (; operations.size() < 100; ++made)
      operations.push_back(
          create("Note", "l" + std::to_string(made),
                 made == 0 ? "" : owned_by("Note", "l" + std::to_string(made - 1))));
    make(operations);
  }
  remove(note_path("a", "l0"));
  BOOST_TEST(wait_until([&] { return !is_there(note_path("a", "l" + std::to_string(kLinks - 1))); },
                        std::chrono::minutes(2)));
  BOOST_TEST(wait_until([&] { return left() == 0; }));
}

BOOST_AUTO_TEST_SUITE_END()

BOOST_FIXTURE_TEST_SUITE(a_new_owner, Family)

BOOST_AUTO_TEST_CASE(must_be_there_and_can_be_removed) {
  make({create("Task", "t", ""), create("Note", "n", "")});
  remove(kTask);
  const std::string other = "00000000-0000-4000-8000-000000000000";
  const struct {
    const char* name;
    std::string owners, error;
  } rows[] = {
      {"none", owned_by("Note", "no"), "422 Invalid OwnerNotFound metadata.ownerReferences[0]"},
      {"of another time", owned_by("Note", "n", other), "422 Invalid OwnerNotFound"},
      {"of an unknown type", owned_by("Letter", "n"), "422 Invalid OwnerNotFound"},
      {"that is being deleted", owned_by("Task", "t"), "422 Invalid OwnerTerminating"},
      {"without a name", R"({"apiVersion":"v1","kind":"Note"})", "422 Invalid FieldValueRequired"},
      {"a text", R"("n")", "422 Invalid FieldValueRequired"},
  };
  for (const auto& row : rows) {
    const HttpAnswer answer = client.commit("[" + create("Note", "c", row.owners) + "]");
    BOOST_TEST(error_text(answer).starts_with(row.error), row.name << ": " << answer.body);
  }
  BOOST_TEST(left() == 1u);
  make({create("Note", "c", owned_by("Note", "n"))});
  const std::string free = R"({"metadata":{"ownerReferences":null}})";
  BOOST_TEST(client.call("PATCH", note_path("a", "c"), free).status == 200);
  BOOST_TEST(client.get(note_path("a", "c")).json().at("metadata").find("ownerReferences") ==
             nullptr);
}

// Whichever request is first, no child is left without its owner.
BOOST_AUTO_TEST_CASE(may_be_deleted_at_the_same_time) {
  std::atomic<int> late = 0;
  for (int round = 0; round < 20; ++round) {
    make({create("Note", "top", "")});
    in_parallel(3, [&](int number) {
      ResourceClient one(writ.port());
      if (number == 0) {
        one.call("DELETE", note_path("a", "top"));
        return;
      }
      for (int i = 0; i < 5; ++i) {
        const std::string name = "c" + std::to_string(number) + std::to_string(i);
        const HttpAnswer made =
            one.commit("[" + create("Note", name, owned_by("Note", "top")) + "]");
        if (made.status == 200) continue;
        require(error_text(made).starts_with("422 Invalid Owner"), made.body);
        ++late;
      }
    });
    BOOST_TEST(wait_until([&] { return left() == 0; }));
  }
  BOOST_TEST(late > 0);
}

BOOST_AUTO_TEST_SUITE_END()

BOOST_AUTO_TEST_CASE(a_deletion_goes_on_after_the_service_was_killed) {
  Family family;
  family.make_many("top", 5000);
  family.remove(note_path("a", "top"));
  BOOST_REQUIRE(wait_until([&] { return family.left() < 4500; }));
  family.writ.kill_hard();
  const WritProcess again(family.definitions.with(on(family.database)));
  ResourceClient client(again.port());
  const auto left = [&] {
    return client.get(kApi + "namespaces/a/notes").json().at("items").elements().size();
  };
  BOOST_TEST(left() > 0u);
  BOOST_TEST(wait_until([&] { return left() == 0; }, std::chrono::minutes(2)));
  BOOST_TEST(family.verified() == "");
}

}  // namespace writ::test
