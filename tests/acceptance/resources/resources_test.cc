#include "tests/acceptance/support/resources.h"

#include <boost/test/unit_test.hpp>

#include "tests/acceptance/support/log_checks.h"

namespace writ::test {
namespace {

/// The note `n1`, which was changed once, in the namespace `a`.
struct OneNote : ResourceFixture {
  OneNote() {
    const HttpAnswer made = client.call(
        "POST", note_path("a"),
        R"({"metadata":{"name":"n1","labels":{"l":"1"}},"spec":{"text":"one","count":1}})");
    BOOST_REQUIRE_MESSAGE(made.status == 201, made.body);
    uid = uid_of(made);
    old = version_of(made);
    version = version_of(client.call("PATCH", n1, R"({"spec":{"text":"two"}})"));
  }

  std::string filled(const std::string& text) const {
    return replaced(replaced(replaced(text, "%UID%", uid), "%VERSION%", version), "%OLD%", old);
  }

  const std::string n1 = note_path("a", "n1");
  std::string uid, version, old;
};

const std::string kOtherUid = "00000000-0000-4000-8000-000000000000";

struct Refused {
  const char* name;
  const char* method;
  std::string path;  ///< Below the API's version.
  std::string body;
  const char* error;  ///< As error_text; it may go on after that.
};

void check(OneNote& note, const std::vector<Refused>& rows) {
  const std::string before = note.client.get(note.n1).body;
  for (const Refused& row : rows) {
    BOOST_TEST_CONTEXT(row.name) {
      const std::string head = note.head();
      const HttpAnswer answer =
          note.client.call(row.method, kApi + row.path, note.filled(row.body));
      BOOST_REQUIRE(answer.status != 0);
      BOOST_TEST(error_text(answer).starts_with(row.error),
                 error_text(answer) << " instead of " << row.error << ": " << answer.body);
      BOOST_TEST(answer.header("Content-Type") == "application/json");
      BOOST_TEST(text_at(answer.json(), {"code"}) == std::to_string(answer.status));
      BOOST_TEST(note.head() == head);
    }
  }
  BOOST_TEST(note.client.get(note.n1).body == before);
}

const std::string kNotes = "namespaces/a/notes";
const std::string kN1 = kNotes + "/n1";

}  // namespace

BOOST_FIXTURE_TEST_SUITE(a_refused_request, OneNote)

BOOST_AUTO_TEST_CASE(for_what_is_not_there_names_it) {
  check(*this, {
                   {"an object", "GET", kNotes + "/no", "", "404 NotFound ResourceNotFound"},
                   {"of another namespace", "GET", "namespaces/b/notes/n1", "", "404 NotFound R"},
                   {"below the namespace", "GET", "namespaces/a:b/notes/n1", "", "404 NotFound R"},
                   {"a type", "GET", "namespaces/a/letters", "", "404 NotFound NotFound"},
                   {"no namespace", "GET", "notes/n1", "", "404 NotFound NotFound"},
                   {"an empty namespace", "GET", "namespaces//notes", "", "404 NotFound NotFound"},
                   {"a namespace of a type without", "GET", "namespaces/a/topics/t", "", "404 Not"},
                   {"an empty name", "GET", kNotes + "/", "", "404 NotFound NotFound"},
                   {"a part", "GET", kN1 + "/scale", "", "404 NotFound NotFound"},
                   {"a part of a part", "GET", kN1 + "/status/x", "", "404 NotFound NotFound"},
                   {"to replace", "PUT", kNotes + "/no", "{}", "404 NotFound ResourceNotFound"},
                   {"to patch", "PATCH", kNotes + "/no", "{}", "404 NotFound ResourceNotFound"},
                   {"to delete", "DELETE", kNotes + "/no", "", "404 NotFound ResourceNotFound"},
                   {"with another uid", "DELETE", kNotes + "/no",
                    R"({"preconditions":{"uid":"%UID%"}})", "404 NotFound ResourceNotFound"},
                   {"a collection", "PUT", kNotes, "{}", "405 MethodNotAllowed"},
                   {"collections", "DELETE", kNotes, "", "405 MethodNotAllowed"},
                   {"below an object", "POST", kN1, "{}", "405 MethodNotAllowed"},
                   {"status to delete", "DELETE", kN1 + "/status", "", "405 MethodNotAllowed"},
               });
}

BOOST_AUTO_TEST_CASE(to_create_says_why) {
  const std::string spec = R"("spec":{"text":"x"}})";
  check(
      *this,
      {
          {"taken", "POST", kNotes, R"({"metadata":{"name":"n1"},)" + spec,
           "409 AlreadyExists ResourceAlreadyExists"},
          {"taken, and wrong in itself", "POST", kNotes, R"({"metadata":{"name":"n1"}})",
           "409 AlreadyExists ResourceAlreadyExists"},
          {"a name with a slash", "POST", kNotes, R"({"metadata":{"name":"a/b"},)" + spec,
           "422 Invalid FieldValueInvalid metadata.name"},
          {"a name that goes up", "POST", kNotes, R"({"metadata":{"name":".."},)" + spec,
           "422 Invalid FieldValueInvalid metadata.name"},
          {"a name that is a number", "POST", kNotes, R"({"metadata":{"name":5},)" + spec,
           "400 BadRequest"},
          {"a start of a name that is a number", "POST", kNotes,
           R"({"metadata":{"generateName":5},)" + spec, "400 BadRequest"},
          {"a start of a name that cannot start one", "POST", kNotes,
           R"({"metadata":{"generateName":"-"},)" + spec,
           "422 Invalid FieldValueInvalid metadata."},
          {"another namespace", "POST", kNotes, R"({"metadata":{"namespace":"b"},)" + spec,
           "400 BadRequest"},
          {"a namespace that is a number", "POST", kNotes, R"({"metadata":{"namespace":5},)" + spec,
           "400 BadRequest"},
          {"an impossible namespace", "POST", "namespaces/a::b/notes", "{" + spec,
           "404 NotFound NotFound"},
          {"a version", "POST", kNotes, R"({"metadata":{"resourceVersion":"1"},)" + spec,
           "400 BadRequest"},
          {"another kind", "POST", kNotes, R"({"kind":"Task",)" + spec, "400 BadRequest"},
          {"another apiVersion", "POST", kNotes, R"({"apiVersion":"v1",)" + spec, "400 BadRequest"},
          {"a list", "POST", kNotes, "[]", "400 BadRequest"},
          {"no JSON", "POST", kNotes, "{", "400 BadRequest"},
          {"nothing", "POST", kNotes, "", "400 BadRequest"},
          {"metadata that is none", "POST", kNotes, R"({"metadata":"x",)" + spec, "400 BadRequest"},
          {"a member twice", "POST", kNotes, R"({"spec":{"text":"x","text":"y"}})",
           "400 BadRequest"},
          {"a number beyond 64 bits", "POST", kNotes,
           R"({"spec":{"text":"x","count":9223372036854775808}})", "400 BadRequest"},
          {"a missing field", "POST", kNotes, R"({"spec":{}})",
           "422 Invalid FieldValueRequired spec.text"},
          {"a field of another type", "POST", kNotes, R"({"spec":{"text":5}})",
           "422 Invalid FieldValueTypeInvalid spec.text"},
          {"a value too large", "POST", kNotes, R"({"spec":{"text":"","count":101}})",
           "422 Invalid FieldValueInvalid spec.count"},
          {"a label that is not a text", "POST", kNotes,
           R"({"metadata":{"labels":{"a":1}},)" + spec,
           "422 Invalid FieldValueInvalid metadata.labels.a"},
          {"a label's name", "POST", kNotes, R"({"metadata":{"labels":{"a b":""}},)" + spec,
           "422 Invalid FieldValueInvalid metadata.labels"},
          {"finalizers that are no list", "POST", kNotes,
           R"({"metadata":{"finalizers":"x"},)" + spec,
           "422 Invalid FieldValueInvalid metadata.finalizers"},
          {"a dry run of some", "POST", kNotes + "?dryRun=Some", "{" + spec, "400 BadRequest"},
          {"an unknown validation", "POST", kNotes + "?fieldValidation=strict", "{" + spec,
           "400 BadRequest"},
          {"an unknown field", "POST", kNotes + "?fieldValidation=Strict",
           R"({"spec":{"text":"x","colour":"red"}})", "400 BadRequest"},
          {"more than a mebibyte", "POST", kNotes,
           R"({"spec":{"text":")" + std::string(1 << 20, 'x') + R"("}})",
           "413 RequestEntityTooLarge ResourceTooLarge"},
      });
  const HttpAnswer both =
      client.call("POST", note_path("a"), R"({"spec":{"text":1,"count":200,"locked":"no"}})");
  const Json body = both.json();
  const auto& causes = body.at("details").at("causes").elements();
  BOOST_TEST(causes.size() == 3u, both.body);
  // kubectl prints the field before the message.
  BOOST_TEST(text_at(causes.front(), {"field"}) == "spec.count");
  BOOST_TEST(text_at(causes.front(), {"message"}).starts_with("Invalid value: "), both.body);
  BOOST_TEST(
      text_at(both.json(), {"message"}).find("spec.count: Invalid value: ") != std::string::npos,
      both.body);
  const HttpAnswer committed = client.commit(
      R"([{"op":"create","apiVersion":"personal.example/v1alpha1","kind":"Note","namespace":"a","object":{"spec":{"text":"x"}}},)"
      R"({"op":"create","apiVersion":"personal.example/v1alpha1","kind":"Note","namespace":"a","object":{"spec":{"text":"x","count":200}}}])");
  const Json cause = committed.json().at("details").at("causes").elements().front();
  BOOST_TEST(text_at(cause, {"field"}) == "operations[1].spec.count");
  BOOST_TEST(text_at(cause, {"message"}).starts_with("Invalid value: "), committed.body);
  BOOST_TEST(error_text(client.http.send("POST", note_path("a"), "text/yaml", "spec: {}")) ==
             "415 UnsupportedMediaType UnsupportedMediaType");
}

// Exists, uid, version, patch, protected fields, schema.
BOOST_AUTO_TEST_CASE(to_replace_names_the_first_fault) {
  const auto body = [](const std::string& metadata, const std::string& spec = R"({"text":"x"})") {
    return R"({"metadata":{)" + metadata + R"(},"spec":)" + spec + "}";
  };
  const std::string other = R"("uid":")" + kOtherUid + R"(")";
  const std::string now = R"("resourceVersion":"%VERSION%")";
  const std::string stale = R"("resourceVersion":"%OLD%")";
  check(*this,
        {
            {"another uid", "PUT", kN1, body(other + "," + now),
             "409 Conflict ResourceIncarnationChanged"},
            {"uid before version", "PUT", kN1, body(other + "," + stale),
             "409 Conflict ResourceIncarnationChanged"},
            {"version before protected fields", "PUT", kN1, body(R"("name":"x",)" + stale),
             "409 Conflict ResourceVersionConflict"},
            {"version before schema", "PUT", kN1, body(stale, "{}"),
             "409 Conflict ResourceVersionConflict"},
            {"no version", "PUT", kN1, body(""),
             "422 Invalid FieldValueRequired metadata.resourceVersion"},
            {"no version of status", "PUT", kN1 + "/status", body(""),
             "422 Invalid FieldValueRequired metadata.resourceVersion"},
            {"a version that is a number", "PUT", kN1, body(R"("resourceVersion":%VERSION%)"),
             "400 BadRequest"},
            {"protected fields before schema", "PUT", kN1, body(R"("name":"x",)" + now, "{}"),
             "422 Invalid FieldValueInvalid metadata.name"},
            {"another namespace", "PUT", kN1, body(R"("namespace":"b",)" + now),
             "422 Invalid FieldValueInvalid metadata.namespace"},
            {"another time of creation", "PUT", kN1,
             body(R"("creationTimestamp":"2001-01-01T00:00:00Z",)" + now),
             "422 Invalid FieldValueInvalid metadata.creationTimestamp"},
            {"a mark of deletion", "PUT", kN1,
             body(R"("deletionTimestamp":"2001-01-01T00:00:00Z",)" + now),
             "422 Invalid FieldValueInvalid metadata.deletionTimestamp"},
            {"another generation", "PUT", kN1, body(R"("generation":9,)" + now),
             "422 Invalid FieldValueInvalid metadata.generation"},
            {"schema", "PUT", kN1, body(now, "{}"), "422 Invalid FieldValueRequired spec.text"},
        });
}

BOOST_AUTO_TEST_CASE(to_patch_names_the_first_fault) {
  check(*this,
        {
            {"another uid", "PATCH", kN1,
             R"({"metadata":{"uid":")" + kOtherUid + R"(","resourceVersion":"%OLD%"}})",
             "409 Conflict ResourceIncarnationChanged"},
            {"an old version", "PATCH", kN1,
             R"({"metadata":{"resourceVersion":"%OLD%"},"spec":null})",
             "409 Conflict ResourceVersionConflict"},
            {"a version that is a number", "PATCH", kN1,
             R"({"metadata":{"resourceVersion":%OLD%},"spec":{"text":"lost"}})", "400 BadRequest"},
            {"no metadata", "PATCH", kN1, R"({"metadata":null})", "422 Invalid FieldValueInvalid"},
            {"no name", "PATCH", kN1, R"({"metadata":{"name":null}})",
             "422 Invalid FieldValueInvalid metadata.name"},
            {"no spec", "PATCH", kN1, R"({"spec":null})", "422 Invalid FieldValueRequired spec"},
            {"a text", "PATCH", kN1, R"("x")", "400 BadRequest"},
            {"no list", "PATCH", kN1, R"([5])", "400 BadRequest"},
            {"an unknown step", "PATCH", kN1, R"([{"op":"put","path":"/spec"}])", "400 BadRequest"},
            {"no pointer", "PATCH", kN1, R"([{"op":"remove","path":"spec"}])", "400 BadRequest"},
            {"a place that is not there", "PATCH", kN1, R"([{"op":"remove","path":"/spec/none"}])",
             "422 Invalid PatchCannotBeApplied"},
            {"a test that fails", "PATCH", kN1,
             R"([{"op":"replace","path":"/spec/text","value":"x"},)"
             R"({"op":"test","path":"/spec/count","value":2}])",
             "422 Invalid TEST_OPERATION_FAILED"},
            {"uid moved away", "PATCH", kN1,
             R"([{"op":"move","from":"/metadata/uid","path":"/spec/topic"}])",
             "422 Invalid FieldValueInvalid metadata.uid"},
            {"kind moved away", "PATCH", kN1,
             R"([{"op":"move","from":"/kind","path":"/spec/topic"}])",
             "422 Invalid FieldValueInvalid kind"},
            {"name removed", "PATCH", kN1, R"([{"op":"remove","path":"/metadata/name"}])",
             "422 Invalid FieldValueInvalid metadata.name"},
            {"version written", "PATCH", kN1,
             R"([{"op":"replace","path":"/metadata/resourceVersion","value":"1"}])",
             "422 Invalid FieldValueInvalid metadata.resourceVersion"},
            {"protected fields before schema", "PATCH", kN1,
             R"([{"op":"remove","path":"/spec"},{"op":"remove","path":"/metadata/generation"}])",
             "422 Invalid FieldValueInvalid metadata.generation"},
            {"everything replaced", "PATCH", kN1, R"([{"op":"replace","path":"","value":{}}])",
             "422 Invalid FieldValueInvalid"},
        });
  for (const char* type : {"application/strategic-merge-patch+json", "application/apply-patch+yaml",
                           "application/json", ""})
    BOOST_TEST(error_text(client.http.send("PATCH", n1, type, "{}")) ==
               "415 UnsupportedMediaType UnsupportedMediaType");
}

BOOST_AUTO_TEST_CASE(to_delete_or_to_list_says_why) {
  const auto conditions = [](const std::string& text) {
    return R"({"preconditions":{)" + text + "}}";
  };
  check(*this,
        {
            {"another uid", "DELETE", kN1,
             conditions(R"("resourceVersion":"%OLD%","uid":")" + kOtherUid + R"(")"),
             "409 Conflict ResourceIncarnationChanged"},
            {"an old version", "DELETE", kN1,
             conditions(R"("uid":"%UID%","resourceVersion":"%OLD%")"),
             "409 Conflict ResourceVersionConflict"},
            {"a version that is a number", "DELETE", kN1, conditions(R"("resourceVersion":%OLD%)"),
             "400 BadRequest"},
            {"a uid that is a list", "DELETE", kN1, conditions(R"("uid":["%UID%"])"),
             "400 BadRequest"},
            {"conditions that are none", "DELETE", kN1, R"({"preconditions":"%UID%"})",
             "400 BadRequest"},
            {"options that are none", "DELETE", kN1, "[]", "400 BadRequest"},
            {"a dry run of some", "DELETE", kN1, R"({"dryRun":["Some"]})", "400 BadRequest"},
            {"a selector", "GET", kNotes + "?labelSelector=a%20b", "", "400 BadRequest"},
            {"an unknown field", "GET", kNotes + "?fieldSelector=spec.text%3Dx", "",
             "400 BadRequest"},
            {"a watch from the future", "GET", kNotes + "?watch=1&resourceVersion=99999", "",
             "504 Timeout ResourceVersionTooLarge"},
            {"an unknown index", "GET", kNotes + "?index=text&value=x", "", "400 BadRequest"},
            {"a broken query", "GET", kNotes + "?index=%", "", "400 BadRequest"},
            {"a value that is not a text", "GET", kNotes + "?index=topic&value=%ff", "",
             "400 BadRequest"},
        });
}

BOOST_AUTO_TEST_SUITE_END()

BOOST_FIXTURE_TEST_SUITE(an_object, OneNote)

BOOST_AUTO_TEST_CASE(is_created_with_what_the_server_adds) {
  const HttpAnswer made =
      client.call("POST", kApi + "notes",
                  R"({"apiVersion":"personal.example/v1alpha1","kind":"Note","metadata":{)"
                  R"("generateName":"n-","uid":"mine","annotations":{"a/b":"c d"},"labels":{}},)"
                  R"("spec":{"text":"x","colour":"red","receivers":["b","a"]},)"
                  R"("status":{"phase":"Done"}})");
  BOOST_TEST(made.status == 201);
  BOOST_TEST(made.header("Warning").find("colour") != std::string::npos, made.header("Warning"));
  const Json object = made.json();
  BOOST_TEST(object.at("spec").dump() == R"({"locked":false,"receivers":["a","b"],"text":"x"})");
  BOOST_TEST(object.find("status") == nullptr);
  const Json& metadata = object.at("metadata");
  BOOST_TEST(metadata.at("namespace").text() == "v1");
  BOOST_TEST(metadata.at("name").text().starts_with("n-"));
  BOOST_TEST(metadata.at("name").text().size() == 12u);
  BOOST_TEST(metadata.at("uid").text().size() == 36u);
  BOOST_TEST(metadata.at("generation").text() == "1");
  BOOST_TEST(metadata.at("annotations").dump() == R"({"a/b":"c d"})");
  BOOST_TEST(metadata.find("labels") == nullptr);
  BOOST_TEST(metadata.at("resourceVersion").text() == head());
  BOOST_TEST(client.get(note_path("v1", metadata.at("name").text())).body == made.body);
}

BOOST_AUTO_TEST_CASE(may_be_replaced_with_or_without_what_the_server_owns) {
  Json read = client.get(n1).json();
  read["spec"]["text"] = "three";
  const HttpAnswer whole = client.call("PUT", n1, read.dump());
  BOOST_TEST(whole.status == 200, whole.body);
  BOOST_TEST(text_at(whole.json(), {"metadata", "generation"}) == "3");
  const HttpAnswer bare = client.call(
      "PUT", n1,
      R"({"metadata":{"resourceVersion":")" + version_of(whole) + R"("},"spec":{"text":"four"}})");
  BOOST_TEST(bare.status == 200, bare.body);
  BOOST_TEST(uid_of(bare) == uid);
  BOOST_TEST(bare.json().at("metadata").find("labels") == nullptr);
  BOOST_TEST(bare.json().at("spec").dump() == R"({"locked":false,"text":"four"})");
}

BOOST_AUTO_TEST_CASE(is_patched_by_value) {
  const HttpAnswer merged = client.call(
      "PATCH", n1,
      R"({"metadata":{"creationTimestamp":null,"labels":{"l":null,"m":"2"},"uid":"%UID%"},)"
      R"("spec":{"count":null,"box":{"a":{"b":null,"c":1}}}})");
  BOOST_TEST(error_text(merged) == "409 Conflict ResourceIncarnationChanged");
  const HttpAnswer again =
      client.call("PATCH", n1,
                  R"({"metadata":{"creationTimestamp":null,"labels":{"l":null,"m":"2"}},)"
                  R"("spec":{"count":null,"box":{"a":{"b":null,"c":1}}}})");
  BOOST_TEST(again.json().at("spec").dump() ==
             R"({"box":{"a":{"c":1}},"locked":false,"text":"two"})");
  BOOST_TEST(again.json().at("metadata").at("labels").dump() == R"({"m":"2"})");
  // The order of members and the spelling of a number do not matter.
  const HttpAnswer tested = client.call(
      "PATCH", n1,
      R"([{"op":"test","path":"/spec","value":{"text":"two","locked":false,"box":{"a":{"c":1.0}}}},)"
      R"({"op":"test","path":"/metadata/resourceVersion","value":")" +
          version_of(again) +
          R"("},{"op":"copy","from":"/metadata/uid","path":"/spec/topic"},)"
          R"({"op":"move","from":"/metadata/labels/m","path":"/metadata/labels/n"}])");
  BOOST_TEST(tested.status == 200, tested.body);
  BOOST_TEST(text_at(tested.json(), {"spec", "topic"}) == uid);
  BOOST_TEST(tested.json().at("metadata").at("labels").dump() == R"({"n":"2"})");
}

BOOST_AUTO_TEST_CASE(that_stays_as_it_is_has_no_new_version_and_remembers_the_key) {
  const HttpFields key = {{"Idempotency-Key", "same"}};
  const std::string patch = R"({"spec":{"text":"two","count":1.0,"colour":"red"}})";
  const HttpAnswer same = client.call("PATCH", n1, patch, key);
  BOOST_TEST(same.status == 200, same.body);
  BOOST_TEST(version_of(same) == version);
  BOOST_TEST(head() == version);
  // Somebody else changes it. The retry returns the state of the first attempt.
  client.call("PATCH", n1, R"({"spec":{"text":"three"}})");
  const HttpAnswer retry = client.call("PATCH", n1, patch, key);
  BOOST_TEST(retry.body == same.body);
  BOOST_TEST(text_at(client.get(n1).json(), {"spec", "text"}) == "three");
}

BOOST_AUTO_TEST_CASE(has_its_status_apart) {
  const std::string body = R"({"spec":{"text":"x"},"status":{"phase":"%"}})";
  const HttpAnswer object = client.call("PATCH", n1, replaced(body, "%", "One"));
  BOOST_TEST(text_at(object.json(), {"spec", "text"}) == "x");
  BOOST_TEST(object.json().find("status") == nullptr);
  const HttpAnswer status = client.call(
      "PATCH", n1 + "/status",
      R"({"metadata":{"labels":{"a":"b"}},"spec":{"text":"y"},"status":{"phase":"Two"}})");
  BOOST_TEST(text_at(status.json(), {"status", "phase"}) == "Two");
  BOOST_TEST(text_at(status.json(), {"spec", "text"}) == "x");
  BOOST_TEST(text_at(status.json(), {"metadata", "labels", "a"}) == "");
  BOOST_TEST(text_at(status.json(), {"metadata", "generation"}) == "3");
  const HttpAnswer put = client.call(
      "PUT", n1,
      R"({"metadata":{"resourceVersion":")" + version_of(status) + R"("},"spec":{"text":"z"}})");
  BOOST_TEST(text_at(put.json(), {"status", "phase"}) == "Two");
  BOOST_TEST(text_at(put.json(), {"metadata", "generation"}) == "4");
  // Tasks have no separate status.
  client.call("POST", task_path("a"), R"({"metadata":{"name":"t"},"status":{"phase":"One"}})");
  BOOST_TEST(text_at(client.get(task_path("a", "t")).json(), {"status", "phase"}) == "One");
  BOOST_TEST(client.get(task_path("a", "t") + "/status").status == 404);
}

BOOST_AUTO_TEST_CASE(with_finalizers_ends_with_the_last_one) {
  const std::string t = task_path("a", "t");
  const std::string body = R"({"metadata":{"name":"t","finalizers":["a.b/c"]},"spec":{"step":1}})";
  const HttpAnswer made = client.call("POST", task_path("a"), body);
  BOOST_TEST(made.json().at("metadata").at("finalizers").dump() ==
             R"(["a.b/c","personal.example/cleanup"])");
  // Controllers add their own finalizers, until the object is being deleted.
  BOOST_TEST(
      client
          .call("PATCH", t, R"([{"op":"add","path":"/metadata/finalizers/-","value":"a.b/more"}])")
          .status == 200);
  const HttpAnswer marked = client.call("DELETE", t);
  BOOST_TEST(marked.status == 200);
  BOOST_TEST(
      client.call("PATCH", t, R"([{"op":"remove","path":"/metadata/finalizers/2"}])").status ==
      200);
  BOOST_TEST(text_at(marked.json(), {"metadata", "deletionTimestamp"}) != "");
  BOOST_TEST(text_at(marked.json(), {"metadata", "generation"}) == "1");
  // Again: nothing changes.
  BOOST_TEST(text_at(client.call("DELETE", t).json(), {"metadata", "deletionTimestamp"}) ==
             text_at(marked.json(), {"metadata", "deletionTimestamp"}));
  BOOST_TEST(error_text(client.call("POST", task_path("a"), body)) ==
             "409 AlreadyExists ResourceAlreadyExists");
  BOOST_TEST(client.call("PATCH", t, R"({"spec":{"step":2}})").status == 200);
  BOOST_TEST(
      client.call("PATCH", t, R"([{"op":"remove","path":"/metadata/finalizers/0"}])").status ==
      200);
  BOOST_TEST(error_text(client.call("PATCH", t, R"({"metadata":{"finalizers":["a.b/c"]}})")) ==
             "422 Invalid FieldValueInvalid metadata.finalizers");
  BOOST_TEST(client.get(t).status == 200);
  // A caller who writes an object gets an object in the answer.
  const HttpAnswer last = client.call("PATCH", t, R"({"metadata":{"finalizers":null}})");
  BOOST_TEST(text_at(last.json(), {"kind"}) == "Task", last.body);
  BOOST_TEST(uid_of(last) == uid_of(made));
  BOOST_TEST(version_of(last) == head());
  BOOST_TEST(client.get(t).status == 404);
  BOOST_TEST(client.get(task_path("a")).json().at("items").elements().empty());
}

BOOST_AUTO_TEST_CASE(that_is_made_again_is_another_one) {
  const HttpAnswer gone = client.call("DELETE", n1, filled(R"({"preconditions":{"uid":"%UID%"}})"));
  BOOST_TEST(text_at(gone.json(), {"status"}) == "Success");
  BOOST_TEST(text_at(gone.json(), {"details", "uid"}) == uid);
  const HttpAnswer made =
      client.call("POST", note_path("a"), R"({"metadata":{"name":"n1"},"spec":{"text":"new"}})");
  BOOST_TEST(uid_of(made) != uid);
  BOOST_TEST(text_at(made.json(), {"metadata", "generation"}) == "1");
  const std::string handle =
      filled(R"({"metadata":{"uid":"%UID%","resourceVersion":"%VERSION%"},"spec":{"text":"x"}})");
  for (const char* method : {"PUT", "PATCH"})
    BOOST_TEST(error_text(client.call(method, n1, handle)) ==
               "409 Conflict ResourceIncarnationChanged");
  BOOST_TEST(
      error_text(client.call("DELETE", n1, filled(R"({"preconditions":{"uid":"%UID%"}})"))) ==
      "409 Conflict ResourceIncarnationChanged");
  BOOST_TEST(client.get(n1).body == made.body);
}

BOOST_AUTO_TEST_CASE(is_left_alone_by_a_dry_run) {
  const std::string before = client.get(n1).body;
  const std::string all = "?dryRun=All";
  const HttpAnswer made = client.call("POST", note_path("a") + all,
                                      R"({"metadata":{"name":"n2"},"spec":{"text":"x"}})");
  BOOST_TEST(made.status == 201);
  BOOST_TEST(text_at(made.json(), {"metadata", "resourceVersion"}) == "");
  const HttpAnswer patched = client.call("PATCH", n1 + all, R"({"spec":{"text":"three"}})");
  BOOST_TEST(text_at(patched.json(), {"spec", "text"}) == "three");
  BOOST_TEST(error_text(client.call("PATCH", n1 + all, R"({"spec":null})")) ==
             "422 Invalid FieldValueRequired spec");
  BOOST_TEST(client.call("DELETE", n1 + all).status == 200);
  // That is how kubectl says it.
  BOOST_TEST(client.call("DELETE", n1, R"({"kind":"DeleteOptions","dryRun":["All"]})").status ==
             200);
  const std::string create =
      R"({"operations":[{"op":"create","apiVersion":"personal.example/v1alpha1","kind":"Note",)"
      R"("namespace":"a","object":{"spec":{"text":"x"}}}]})";
  BOOST_TEST(client.call("POST", "/apis/commit" + all, create).status == 200);
  BOOST_TEST(head() == version);
  BOOST_TEST(client.get(n1).body == before);
  BOOST_TEST(client.get(note_path("a", "n2")).status == 404);
}

BOOST_AUTO_TEST_CASE(is_listed_in_order_and_by_index) {
  for (const char* place : {"a:b/z", "ab/y", "a/n0", "b/x"}) {
    const std::string text = place;
    const std::size_t slash = text.find('/');
    client.call("POST", note_path(text.substr(0, slash)),
                R"({"metadata":{"name":")" + text.substr(slash + 1) +
                    R"("},"spec":{"text":"x","topic":"t"}})");
  }
  const auto names = [&](const std::string& path) {
    std::string found;
    const Json list = client.get(path).json();
    BOOST_TEST(text_at(list, {"kind"}) == "NoteList");
    BOOST_TEST(text_at(list, {"metadata", "resourceVersion"}) == head());
    for (const Json& item : list.at("items").elements())
      found += text_at(item, {"metadata", "namespace"}) + "/" +
               text_at(item, {"metadata", "name"}) + " ";
    return found;
  };
  BOOST_TEST(names(kApi + "notes") == "a/n0 a/n1 a:b/z ab/y b/x ");
  BOOST_TEST(names(note_path("a")) == "a/n0 a/n1 ");
  BOOST_TEST(names(kApi + "notes?index=topic&value=t") == "a/n0 a:b/z ab/y b/x ");
  BOOST_TEST(names(note_path("ab") + "?index=topic&value=t") == "ab/y ");
  client.call("PATCH", note_path("ab", "y"), R"({"spec":{"topic":null}})");
  client.call("DELETE", note_path("b", "x"));
  BOOST_TEST(names(kApi + "notes?index=topic&value=t") == "a/n0 a:b/z ");
}

BOOST_AUTO_TEST_SUITE_END()

}  // namespace writ::test
