#include <boost/test/unit_test.hpp>

#include "tests/acceptance/support/resources.h"
#include "tests/acceptance/support/tokens.h"
#include "tests/support/wait.h"

namespace writ::test {
namespace {

/// One operation on a note in the namespace `a`; `more` are further members.
std::string op(const std::string& verb, const std::string& name, const std::string& more = "",
               const std::string& name_space = "a") {
  std::string text = R"({"op":")" + verb + R"(","apiVersion":"personal.example/v1alpha1",)";
  text += R"("kind":"Note","namespace":")" + name_space + R"(","name":")" + name + R"(")";
  return text + (more.empty() ? "" : ",") + more + "}";
}

std::string list(const std::vector<std::string>& operations) {
  std::string text = "[";
  for (const std::string& one : operations) text += (text.size() > 1 ? "," : "") + one;
  return text + "]";
}

std::string object(const std::string& text) {
  return R"("object":{"spec":{"text":")" + text + R"("}})";
}
std::string patch(const std::string& text) {
  return R"("patch":{"spec":{"text":")" + text + R"("}})";
}

/// The notes `n1` and `n2` in the namespace `a`.
struct TwoNotes : ResourceFixture {
  TwoNotes() {
    for (const char* name : {"n1", "n2"})
      BOOST_REQUIRE(client.commit(list({op("create", name, object("one"))})).status == 200);
  }

  /// The member `uid` of an operation that means this object.
  std::string uid(const std::string& name) {
    return R"("uid":")" + uid_of(client.get(note_path("a", name))) + R"(")";
  }
  std::string handle(const std::string& name) {
    const HttpAnswer read = client.get(note_path("a", name));
    return uid(name) + R"(,"resourceVersion":")" + version_of(read) + R"(")";
  }
  std::string text(const std::string& name) {
    return text_at(client.get(note_path("a", name)).json(), {"spec", "text"});
  }
};

}  // namespace

BOOST_FIXTURE_TEST_SUITE(a_commit, TwoNotes)

BOOST_AUTO_TEST_CASE(takes_place_as_a_whole_or_not_at_all) {
  const std::string head_before = head();
  const std::string good = op("patch", "n1", uid("n1") + "," + patch("two"));
  const std::string wrong_uid = R"("uid":"00000000-0000-4000-8000-000000000000")";
  const std::string stale = uid("n2") + R"(,"resourceVersion":"1")";
  struct Row {
    std::string second, error;
  };
  const std::vector<Row> rows = {
      {op("create", "n2", object("x")), "409 AlreadyExists ResourceAlreadyExists operations[1]"},
      {op("patch", "n2", wrong_uid + "," + patch("x")),
       "409 Conflict ResourceIncarnationChanged operations[1]"},
      {op("delete", "n2", stale), "409 Conflict ResourceVersionConflict operations[1]"},
      {op("replace", "n2", stale + "," + object("x")),
       "409 Conflict ResourceVersionConflict operations[1]"},
      {op("patch", "no", uid("n2") + "," + patch("x")),
       "404 NotFound ResourceNotFound operations[1]"},
      {op("patch", "n2", uid("n2") + R"(,"patch":{"spec":{"text":5}})"),
       "422 Invalid FieldValueTypeInvalid operations[1].spec.text"},
      {op("patch", "n2", uid("n2") + R"(,"patch":[{"op":"test","path":"/spec/text","value":"x"}])"),
       "422 Invalid TEST_OPERATION_FAILED operations[1]"},
      {op("patch", "n2", patch("x")), "400 BadRequest BadRequest operations[1].uid"},
      {op("delete", "n2", uid("n2")), "400 BadRequest BadRequest operations[1].resourceVersion"},
      {op("replace", "n2", uid("n2") + "," + object("x")),
       "400 BadRequest BadRequest operations[1].resourceVersion"},
      {op("patch", "", uid("n2") + "," + patch("x")),
       "400 BadRequest BadRequest operations[1].name"},
      {op("put", "n2"), "400 BadRequest BadRequest operations[1].op"},
      {op("create", "n3"), "400 BadRequest BadRequest operations[1].object"},
      {op("create", "n3", object("x") + R"(,"colour":"red")"),
       "400 BadRequest BadRequest operations[1]"},
      {op("create", "n3", R"("object":{"metadata":{"name":"n4"},"spec":{"text":"x"}})"),
       "400 BadRequest BadRequest operations[1]"},
      {op("create", "n3", R"("object":{"metadata":{"namespace":"b"},"spec":{"text":"x"}})"),
       "400 BadRequest BadRequest operations[1]"},
      {op("create", "n3", uid("n1") + "," + object("x")),
       "400 BadRequest BadRequest operations[1].uid"},
      {op("create", "a/b", object("x")),
       "422 Invalid FieldValueInvalid operations[1].metadata.name"},
      {replaced(op("create", "n3", object("x")), "Note", "Letter"),
       "400 BadRequest BadRequest operations[1].kind"},
      {"5", "400 BadRequest BadRequest operations[1]"},
  };
  for (const Row& row : rows) {
    BOOST_TEST_CONTEXT(row.second) {
      const HttpAnswer answer = client.commit(list({good, row.second}));
      BOOST_TEST(error_text(answer) == row.error, error_text(answer) << ": " << answer.body);
    }
  }
  for (const char* body : {"5", "{}", R"({"operations":{}})", R"({"operations":[]})"})
    BOOST_TEST(error_text(client.call("POST", "/apis/commit", body)).starts_with("400 BadRequest"));
  BOOST_TEST(error_text(client.call("PUT", "/apis/commit", "{}")).starts_with("405 "));
  BOOST_TEST(text("n1") == "one");
  BOOST_TEST(head() == head_before);
}

BOOST_AUTO_TEST_CASE(sees_in_each_operation_what_those_before_have_done) {
  const HttpAnswer answer = client.commit(list({
      op("delete", "n1", handle("n1")), op("create", "n1", object("new")),
      op("patch", "n1",
         R"("patch":[{"op":"test","path":"/spec/text","value":"new"},)"
         R"({"op":"add","path":"/spec/topic","value":"t"}])"),
      op("patchStatus", "n1", R"("patch":{"status":{"phase":"Done"}})"),
      op("patch", "n1", patch("new")),  // nothing is left to change
      op("patch", "n2", handle("n2") + "," + patch("two")),
      op("patch", "n2", handle("n2") + "," + patch("three")),  // that of before the commit
  }));
  BOOST_REQUIRE_MESSAGE(answer.status == 200, answer.body);
  const Json body = answer.json();
  const std::vector<Json>& items = body.at("items").elements();
  BOOST_TEST(items.size() == 7u);
  BOOST_TEST(text_at(body, {"metadata", "resourceVersion"}) == head());
  BOOST_TEST(text_at(items[0], {"kind"}) == "Status");
  BOOST_TEST(items[4] == client.get(note_path("a", "n1")).json());
  BOOST_TEST(items[4] == items[3]);
  BOOST_TEST(text_at(items[4], {"status", "phase"}) == "Done");
  BOOST_TEST(text_at(items[4], {"metadata", "generation"}) == "2");
  BOOST_TEST(items[6] == client.get(note_path("a", "n2")).json());
  // In a dry run, what is new has no version yet.
  const std::string again =
      list({op("delete", "n1", handle("n1")), op("create", "n1", object("new")),
            op("patch", "n1", patch("x"))});
  const HttpAnswer tried =
      client.call("POST", "/apis/commit?dryRun=All", R"({"operations":)" + again + "}");
  BOOST_REQUIRE_MESSAGE(tried.status == 200, tried.body);
  for (const std::size_t i : {1, 2})
    BOOST_TEST(text_at(tried.json().at("items").elements()[i], {"metadata", "resourceVersion"}) ==
               "");
  // An object that was created and deleted in one commit never existed.
  const HttpAnswer passing =
      client.commit(list({op("create", "n3", object("x")), op("delete", "n3")}));
  BOOST_TEST(passing.status == 200, passing.body);
  BOOST_TEST(client.get(note_path("a", "n3")).status == 404);
}

BOOST_AUTO_TEST_CASE(replaces_an_object_as_a_put_does_but_also_its_status) {
  const std::string owner =
      R"("ownerReferences":[{"apiVersion":"personal.example/v1alpha1","kind":"Note","name":"n1"}])";
  std::string left[2];
  for (const bool in_commit : {false, true}) {
    const std::string name = in_commit ? "m1" : "m2", path = note_path("a", name);
    client.call("POST", note_path("a"),
                R"({"metadata":{"name":")" + name +
                    R"(","finalizers":["a.b/c"],"labels":{"l":"1"},)" + owner +
                    R"(},"spec":{"text":"one"}})");
    client.call("PATCH", path + "/status", R"({"status":{"phase":"Done"}})");
    const HttpAnswer put =
        in_commit ? client.commit(list({op("replace", name, handle(name) + "," + object("two"))}))
                  : client.call("PUT", path,
                                R"({"metadata":{"resourceVersion":")" +
                                    version_of(client.get(path)) + R"("},"spec":{"text":"two"}})");
    BOOST_REQUIRE_MESSAGE(put.status == 200, put.body);
    const Json now = client.get(path).json();
    BOOST_TEST((now.find("status") == nullptr) == in_commit);
    BOOST_TEST(now.at("metadata").find("ownerReferences") != nullptr);
    for (const auto& [field, value] : now.at("metadata").members())
      left[in_commit ? 1 : 0] += field + " ";
  }
  BOOST_TEST(left[0] == left[1]);
  client.commit(
      list({op("replace", "m1",
               handle("m1") + R"(,"object":{"spec":{"text":"x"},"status":{"phase":"New"}})")}));
  BOOST_TEST(text_at(client.get(note_path("a", "m1")).json(), {"status", "phase"}) == "New");
}

BOOST_AUTO_TEST_CASE(has_at_most_100_operations) {
  std::vector<std::string> operations;
  for (int i = 0; i < 100; ++i)
    operations.push_back(op("create", "m" + std::to_string(i), object("x")));
  const std::string head_before = head();
  operations.push_back(op("create", "m100", object("x")));
  BOOST_TEST(error_text(client.commit(list(operations))).starts_with("413 RequestEntityTooLarge"));
  BOOST_TEST(head() == head_before);
  operations.pop_back();
  BOOST_TEST(client.commit(list(operations)).status == 200);
  BOOST_TEST(client.get(note_path("a")).json().at("items").elements().size() == 102u);
}

// A dry run must not look as if it had written.
BOOST_AUTO_TEST_CASE(refuses_a_change_beyond_the_part_that_an_operation_is_for) {
  const struct {
    const char *verb, *patch, *error;
  } rows[] = {
      {"patchStatus", R"({"status":{"phase":"Done"},"spec":{"text":"two"}})",
       "422 Invalid FieldValueForbidden operations[0]"},
      {"patchStatus", R"({"metadata":{"labels":{"a":"b"}}})", "422 Invalid FieldValueForbidden"},
      {"patchMetadata", R"({"metadata":{"labels":{"a":"b"}},"status":{"phase":"Done"}})",
       "422 Invalid FieldValueForbidden"},
      {"patchMetadata", R"({"metadata":{"labels":{"a":"b"},"finalizers":["a.b/c"]}})",
       "422 Invalid FieldValueInvalid"},
  };
  const std::string before = head();
  for (const auto& row : rows) {
    const HttpAnswer answer =
        client.commit(list({op(row.verb, "n1", uid("n1") + R"(,"patch":)" + row.patch),
                            op("create", "n9", object("x"))}));
    BOOST_TEST(error_text(answer).starts_with(row.error), answer.body);
  }
  BOOST_TEST(head() == before);
  const HttpAnswer same = client.commit(
      list({op("patchStatus", "n1",
               uid("n1") + R"(,"patch":{"status":{"phase":"Done"},"spec":{"text":"one"}})")}));
  BOOST_TEST(same.status == 200, same.body);
}

BOOST_AUTO_TEST_SUITE_END()

BOOST_FIXTURE_TEST_SUITE(a_retry, TwoNotes)

BOOST_AUTO_TEST_CASE(answers_what_the_first_try_did) {
  const std::string n1 = note_path("a", "n1");
  const std::string t = task_path("a", "t");
  client.call("POST", task_path("a"), R"({"metadata":{"name":"t"}})");
  client.call("DELETE", t);
  struct Row {
    const char *name, *method;
    std::string path, body;
  };
  const std::vector<Row> rows = {
      {"a name that the server makes", "POST", note_path("a"), R"({"spec":{"text":"x"}})"},
      {"a name that begins so", "POST", note_path("a"),
       R"({"metadata":{"generateName":"x-"},"spec":{"text":"x"}})"},
      {"a patch", "PATCH", n1, R"({"spec":{"text":"two"}})"},
      {"several changes", "POST", "/apis/commit",
       R"({"operations":)" +
           list({op("create", "", object("x")), op("delete", "n2", handle("n2")),
                 op("patch", "n1", uid("n1") + "," + patch("three"))}) +
           "}"},
      {"a deletion", "DELETE", n1, ""},
      {"the last finalizer", "PATCH", t, R"({"metadata":{"finalizers":[]}})"},
  };
  for (const Row& row : rows) {
    BOOST_TEST_CONTEXT(row.name) {
      const HttpFields key = {{"Idempotency-Key", row.name}};
      const HttpAnswer first = client.call(row.method, row.path, row.body, key);
      BOOST_TEST(first.status / 100 == 2, first.body);
      const std::string head_then = head();
      const HttpAnswer again = client.call(row.method, row.path, row.body, key);
      BOOST_TEST(again.status == first.status);
      BOOST_TEST(again.body == first.body);
      BOOST_TEST(head() == head_then);
    }
  }
  const HttpAnswer other = client.call("POST", note_path("a"), R"({"spec":{"text":"y"}})",
                                       {{"Idempotency-Key", rows.front().name}});
  BOOST_TEST(error_text(other).starts_with("400 BadRequest"), other.body);
  // A refused commit is not remembered by its key.
  const HttpFields key = {{"Idempotency-Key", "refused"}};
  const std::string body = R"({"metadata":{"name":"n5"},"spec":{"text":"x"}})";
  client.call("POST", note_path("a"), body);
  BOOST_TEST(client.call("POST", note_path("a"), body, key).status == 409);
  client.call("DELETE", note_path("a", "n5"));
  BOOST_TEST(client.call("POST", note_path("a"), body, key).status == 201);
}

// Erasing a change forgets its key.
BOOST_AUTO_TEST_CASE(of_an_erased_creation_makes_another_object) {
  const HttpFields key = {{"Idempotency-Key", "once"}};
  const std::string body = R"({"metadata":{"name":"n6"},"spec":{"text":"secret"}})";
  const HttpAnswer first = client.call("POST", note_path("a"), body, key);
  client.call("DELETE", note_path("a", "n6"));
  const WritRun erased =
      run_writ({"erase", "--url", "http://127.0.0.1:" + std::to_string(writ.port()), "--position",
                version_of(first), "-m", "a secret"});
  BOOST_REQUIRE_MESSAGE(erased.status == 0, erased.err);
  const HttpAnswer again = client.call("POST", note_path("a"), body, key);
  BOOST_TEST(again.status == 201, again.body);
  BOOST_TEST(uid_of(again) != uid_of(first));
}

BOOST_AUTO_TEST_SUITE_END()

namespace {

/// Tokens for parts of the namespaces, and one of another instance.
struct WithTokens {
  WithTokens() {
    tokens.create("admin", "admin", "*");
    tokens.create("writer", "editor", "ns:v1:a");
    tokens.create("reader", "viewer", "ns:v1:a");
    tokens.create("settings", "editor", "v1");
    tokens.create("other", "admin", "*", {"--instance", "other"});
    // A running service notices new tokens within a second.
    BOOST_REQUIRE(wait_until([&] { return call("other", "GET", note_path("v1")) == 200; }));
    for (const char* place : {"v1", "v1:a", "v1:a:b", "v1:ab"})
      BOOST_REQUIRE(call("admin", "POST", note_path(place),
                         R"({"metadata":{"name":"n"},"spec":{"text":"x"}})") == 201);
  }

  int call(const std::string& who, const std::string& method, const std::string& path,
           const std::string& body = "") {
    return client.call(method, path, body, tokens.as(who)).status;
  }
  int commit(const std::string& who, const std::vector<std::string>& operations) {
    return client.commit(list(operations), tokens.as(who)).status;
  }

  Tokens tokens{{"first"}};
  const DefinitionFiles definitions;
  const TestDatabase database;
  WritProcess writ{tokens.with(definitions.with(on(database)))};
  ResourceClient client{writ.port()};
};

}  // namespace

BOOST_FIXTURE_TEST_SUITE(a_caller, WithTokens)

BOOST_AUTO_TEST_CASE(reaches_its_namespaces_and_those_below) {
  const std::string patch_text = R"({"spec":{"text":"y"}})";
  struct Row {
    const char* place;
    bool allowed;
  };
  for (const auto& [place, allowed] : {Row{"v1", false},
                                       {"v1:a", true},
                                       {"v1:a:b", true},
                                       {"v1:ab", false},
                                       {"v1:a:", false},
                                       {"a", false}}) {
    BOOST_TEST_CONTEXT(place) {
      const bool exists = std::string(place) != "v1:a:";
      BOOST_TEST(call("reader", "GET", note_path(place, "n")) == (allowed  ? 200
                                                                  : exists ? 403
                                                                           : 404));
      BOOST_TEST(call("reader", "GET", note_path(place)) == (allowed ? 200 : exists ? 403 : 404));
      BOOST_TEST(call("reader", "PATCH", note_path(place, "n"), patch_text) ==
                 (exists ? 403 : 404));
      BOOST_TEST(call("writer", "PATCH", note_path(place, "n"), patch_text) == (allowed  ? 200
                                                                                : exists ? 403
                                                                                         : 404));
      BOOST_TEST(call("settings", "GET", note_path(place, "n")) == (exists ? 403 : 404));
    }
  }
  BOOST_TEST(call("writer", "GET", kApi + "notes") == 403);
  BOOST_TEST(call("writer", "GET", kApi + "topics") == 403);
  BOOST_TEST(call("writer", "POST", kApi + "topics", "{}") == 403);
  // Into v1, by default.
  BOOST_TEST(call("writer", "POST", kApi + "notes", patch_text) == 403);
  BOOST_TEST(call("admin", "GET", kApi + "notes") == 200);
  BOOST_TEST(client.get(kApi + "notes").status == 401);
  const HttpAnswer refused = client.call("GET", kApi + "notes", "", tokens.as("writer"));
  BOOST_TEST(text_at(refused.json(), {"reason"}) == "Forbidden", refused.body);
}

BOOST_AUTO_TEST_CASE(reaches_no_more_through_a_commit) {
  const std::string good = op("create", "m", object("x"), "v1:a");
  const std::string elsewhere =
      R"("object":{"metadata":{"namespace":"v1:ab"},"spec":{"text":"x"}})";
  BOOST_TEST(commit("writer", {good, op("create", "m", object("x"), "v1:ab")}) == 403);
  BOOST_TEST(commit("writer", {good, op("create", "m", elsewhere, "")}) == 403);
  BOOST_TEST(commit("writer", {good, op("create", "m", elsewhere, "v1:a:b")}) == 400);
  BOOST_TEST(commit("writer", {good, op("create", "m", object("x"), "v1:a:/n")}) == 422);
  BOOST_TEST(commit("reader", {good}) == 403);
  BOOST_TEST(call("admin", "GET", note_path("v1:a", "m")) == 404);
  BOOST_TEST(commit("writer", {good, op("create", "m", object("x"), "v1:a:b")}) == 200);
}

BOOST_AUTO_TEST_CASE(of_another_instance_sees_nothing) {
  const std::string n = note_path("v1", "n");
  const std::string body = R"({"metadata":{"name":"n"},"spec":{"text":"theirs"}})";
  BOOST_TEST(call("other", "GET", n) == 404);
  BOOST_TEST(call("other", "PATCH", n, "{}") == 404);
  BOOST_TEST(call("other", "DELETE", n) == 404);
  const auto items = [&](const std::string& who) {
    return client.call("GET", kApi + "notes", "", tokens.as(who))
        .json()
        .at("items")
        .elements()
        .size();
  };
  BOOST_TEST(items("other") == 0u);
  BOOST_TEST(call("other", "POST", note_path("v1"), body) == 201);
  BOOST_TEST(call("other", "DELETE", n) == 200);
  BOOST_TEST(items("admin") == 4u);
  BOOST_TEST(call("admin", "GET", n) == 200);
}

BOOST_AUTO_TEST_SUITE_END()

}  // namespace writ::test
