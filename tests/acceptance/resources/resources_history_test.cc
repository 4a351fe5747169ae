// The history of resources: listed, blamed, reverted and watched through the same API as settings.

#include <boost/test/unit_test.hpp>
#include <fstream>

#include "events/proof/signing_keys.h"
#include "tests/acceptance/support/log_checks.h"
#include "tests/acceptance/support/resources.h"
#include "tests/acceptance/support/tokens.h"
#include "tests/acceptance/support/watching.h"
#include "tests/support/wait.h"

namespace writ::test {
namespace {

const std::string kType = "notes.v1alpha1.personal.example";
const std::string kFirstNote = kType + "/a/n1";

/// The answer of a method of the audit API.
HttpAnswer ask(ResourceClient& client, const std::string& method, const std::string& request,
               const HttpFields& headers = {}) {
  return client.http.send("POST", "/writ.audit.v1.AuditService/" + method, "application/json",
                          request, headers);
}

bool has(const std::string& text, const std::string& part) {
  return text.find(part) != std::string::npos;
}

std::string text_of(const Json* value) {
  return value == nullptr ? "" : value->is_object() ? value->dump() : value->text();
}

std::string value_in(const Json& leaf, const char* side) {
  const Json* const said = leaf.find(side);
  const Json* const value = said == nullptr ? nullptr : said->find("value");
  return value == nullptr ? "" : value->dump();
}

/// Changes as `POSITION TYPE PATH:BEFORE>AFTER …`, one on each line.
std::string changes_in(const HttpAnswer& answer) {
  BOOST_REQUIRE_MESSAGE(answer.status == 200, answer.body);
  const Json body = answer.json();
  std::string all;
  const Json* const changes = body.find("changes");
  if (changes == nullptr) return all;
  for (const Json& change : changes->elements()) {
    all += change.at("position").text() + " " + change.at("type").text();
    if (const Json* const leaves = change.find("leaves"))
      for (const Json& leaf : leaves->elements())
        all += " " + leaf.at("path").text() + ":" + value_in(leaf, "before") + ">" +
               value_in(leaf, "after");
    all += "\n";
  }
  return all;
}

/// The origin of each part, as `PATH=VERSION by ACTOR`.
std::string blamed(const HttpAnswer& answer) {
  BOOST_REQUIRE_MESSAGE(answer.status == 200, answer.body);
  const Json body = answer.json();
  std::string all;
  if (const Json* const leaves = body.find("leaves"))
    for (const Json& leaf : leaves->elements())
      all += text_of(leaf.find("path")) + "=" + leaf.at("origin").at("version").text() + " ";
  return all;
}

std::string of_n1(const std::string& more = "") {
  return R"({"resource":")" + kFirstNote + '"' + more + "}";
}
std::string listed(const std::string& resource, const std::string& more = "") {
  return R"({"oldestFirst":true,"filter":{"resource":")" + resource + '"' + more + "}}";
}

/// The note `a/n1`, changed by several actors.
struct NoteHistory : ResourceFixture {
  NoteHistory() {
    begin = std::stol(head());
    done(client.call(
        "POST", note_path("a"),
        R"({"metadata":{"name":"n1","labels":{"l":"1"}},"spec":{"text":"one","count":1}})"));
    done(client.call("PATCH", n1, R"({"spec":{"count":2,"topic":"tea"}})"));
    done(client.call("PATCH", n1, R"({"metadata":{"labels":{"l":"2"}}})"));
    done(client.call("PATCH", n1 + "/status", R"({"status":{"phase":"Done"}})"));
  }

  static HttpAnswer done(HttpAnswer answer) {
    BOOST_REQUIRE_MESSAGE(answer.status == 200 || answer.status == 201, answer.body);
    return answer;
  }
  /// The position of the `n`th event since the definitions.
  std::string at(int n) const { return std::to_string(begin + n); }

  WritRun run(std::vector<std::string> arguments) const {
    return run_writ(std::move(arguments),
                    {{"WRIT_URL", "http://127.0.0.1:" + std::to_string(writ.port())}});
  }

  const std::string n1 = note_path("a", "n1");
  long begin = 0;
};

}  // namespace

BOOST_FIXTURE_TEST_SUITE(the_history_of_a_resource, NoteHistory)

BOOST_AUTO_TEST_CASE(gives_back_what_one_change_took) {
  done(client.call("PATCH", n1, R"({"spec":{"text":"two"}})"));
  const WritRun dry = run({"undo", at(2), "--dry-run"});
  BOOST_TEST(dry.out == "~ /spec/count: 2 -> 1\n- /spec/topic: tea\n" + kFirstNote +
                            ": nothing was written\n",
             dry.out + dry.err);
  const WritRun undone = run({"undo", at(2), "-m", "a mistake"});
  BOOST_TEST(undone.status == 0, undone.err);
  const Json now = client.get(n1).json();
  BOOST_TEST(now.at("spec").dump() == R"({"count":1,"locked":false,"text":"two"})");
  BOOST_TEST(text_at(now, {"status", "phase"}) == "Done");
  BOOST_TEST(has(run({"log", "-r", kFirstNote, "--limit", "1"}).out, "\"a mistake\""));

  const std::string newest = run({"log", "--limit", "1", "-o", "json"}).out;
  const WritRun again = run({"undo", at(2)});
  BOOST_TEST(again.status == 4);
  BOOST_TEST(run({"log", "--limit", "1", "-o", "json"}).out == newest);
  BOOST_TEST(has(again.err, "/spec/count was changed again since"), again.err);
  BOOST_TEST(run({"undo", at(1)}).status == 2);
  BOOST_TEST(has(run({"undo", at(4)}).out, "nothing to undo"));
  done(client.call("DELETE", n1));
  BOOST_TEST(run({"undo", at(3)}).status == 5);
}

BOOST_AUTO_TEST_CASE(brings_back_a_removed_one) {
  const std::string child = note_path("a", "child");
  done(client.call("POST", note_path("a"), R"({"metadata":{"name":"child","ownerReferences":[
    {"apiVersion":"personal.example/v1alpha1","kind":"Note","name":"n1"}]},"spec":{"text":"c"}})"));
  const std::string uid = uid_of(client.get(n1));
  done(client.call("DELETE", n1));  // 6 to 8, the child first
  const auto removal_of = [&](const std::string& name) {
    const std::string resource = kType + "/a/" + name;
    const std::string changes = changes_in(ask(client, "ListChanges", listed(resource)));
    const std::size_t line = changes.rfind('\n', changes.rfind("resource.removed"));
    return changes.substr(line + 1, changes.find(' ', line) - line - 1);
  };
  const std::string head_before = head();
  const WritRun dry = run({"undo", removal_of("n1"), "--dry-run"});
  BOOST_TEST(has(dry.out, "+ /spec/topic: tea"), dry.out + dry.err);
  BOOST_TEST(head() == head_before);
  // Its owner must be there first.
  BOOST_TEST(has(run({"undo", removal_of("child")}).err, "n1"));
  for (const char* name : {"n1", "child"}) {
    const WritRun undone = run({"undo", removal_of(name), "-m", "needed"});
    BOOST_TEST(undone.status == 0, undone.err);
  }
  const Json now = client.get(n1).json();
  BOOST_TEST(now.at("spec").dump() == R"({"count":2,"locked":false,"text":"one","topic":"tea"})");
  BOOST_TEST(text_at(now, {"metadata", "labels", "l"}) == "2");
  BOOST_TEST(now.find("status") == nullptr);
  BOOST_TEST(text_at(now, {"metadata", "uid"}) != uid);
  BOOST_TEST(has(client.get(child).body, text_at(now, {"metadata", "uid"})));
  BOOST_TEST(run({"undo", removal_of("n1")}).status == 4);  // there is one again
}

BOOST_AUTO_TEST_CASE(is_cut_in_tables_and_suggests_a_part) {
  const std::string longest(300, 'x');
  done(client.call("PATCH", n1, R"({"metadata":{"annotations":{"last":")" + longest + R"("}}})"));
  for (const char* const command : {"blame", "log"}) {
    const WritRun table = run({command, "-r", kFirstNote});
    BOOST_TEST(has(table.out, std::string(80, 'x') + "…"), table.out + table.err);
    BOOST_TEST(!has(table.out, std::string(81, 'x')), table.out);
  }
  BOOST_TEST(has(run({"blame", "/metadata/annotations/last", "-r", kFirstNote}).out, longest));
  const WritRun misspelled = run({"blame", "/spec/cuont", "-r", kFirstNote});
  BOOST_TEST(misspelled.out == "nothing is set; did you mean /spec/count?\n", misspelled.err);
}

BOOST_AUTO_TEST_CASE(tells_each_change_by_pointer) {
  const std::string created = at(1) +
                              " resource.created /metadata/labels/l:>\"1\" /spec/count:>1"
                              " /spec/locked:>false /spec/text:>\"one\"\n";
  const std::string patched = at(2) + " resource.updated /spec/count:1>2 /spec/topic:>\"tea\"\n";
  const std::string labelled = at(3) + " resource.updated /metadata/labels/l:\"1\">\"2\"\n";
  const std::string judged = at(4) + " resource.updated /status/phase:>\"Done\"\n";
  done(client.call("POST", note_path("a:b"), R"({"metadata":{"name":"n1"},"spec":{"text":"x"}})"));
  const std::string below = at(5) + " resource.created /spec/locked:>false /spec/text:>\"x\"\n";
  struct Row {
    const char* name;
    std::string request;
    std::string changes;
  };
  for (const Row& row : std::initializer_list<Row>{
           {"all of it", listed(kFirstNote), created + patched + labelled + judged},
           {"a part", listed(kFirstNote, R"(,"path":"/spec/count")"), created + patched},
           {"what is below a part", listed(kFirstNote, R"(,"path":"/spec")"), created + patched},
           {"a part that came later", listed(kFirstNote, R"(,"path":"/spec/topic")"), patched},
           {"no part", listed(kFirstNote, R"(,"path":"/spec/cou")"), ""},
           {"a namespace", listed(kType + "/a"), created + patched + labelled + judged},
           {"and those below it", listed(kType + "/a", R"(,"below":true)"),
            created + patched + labelled + judged + below},
           {"a part in a namespace", listed(kType + "/a", R"(,"path":"/status")"), judged},
           {"another namespace", listed(kType + "/a:b"), below},
           {"another name", listed(kType + "/a/n"), ""},
       })
    BOOST_TEST(changes_in(ask(client, "ListChanges", row.request)) == row.changes, row.name);
  // The type itself, with its definition.
  const std::string of_type = changes_in(ask(client, "ListChanges", listed(kType)));
  BOOST_TEST(of_type.find(" definition.created\n") != std::string::npos, of_type);
  BOOST_TEST(of_type.ends_with(created + patched + labelled + judged + below), of_type);
  for (const char* unknown :
       {"notes.personal.example", "notes.v1alpha1.personal.example.com/a/n1"}) {
    const HttpAnswer answer = ask(client, "ListChanges", listed(unknown));
    BOOST_TEST(answer.code() == "invalid_argument", unknown);
    BOOST_TEST(answer.message().find("there never was a type notes") != std::string::npos,
               answer.message());
  }
  // Settings have no pointers, and a filter for them finds no resources.
  BOOST_TEST(changes_in(ask(client, "ListChanges", R"({"filter":{"path":"run"}})")) == "");
}

BOOST_AUTO_TEST_CASE(goes_on_through_a_removal_and_another_of_the_same_name) {
  done(client.call("DELETE", n1));
  BOOST_TEST(ask(client, "Blame", of_n1()).code() == "not_found");
  BOOST_TEST(blamed(ask(client, "Blame", of_n1(R"(,"at":{"version":"2"})"))) ==
             "/metadata/labels/l=1 /spec/count=2 /spec/locked=1 /spec/text=1 /spec/topic=2 ");
  done(client.call("POST", note_path("a"), R"({"metadata":{"name":"n1"},"spec":{"text":"one"}})"));
  done(client.call("PATCH", n1, R"({"spec":{"count":5}})"));
  BOOST_TEST(blamed(ask(client, "Blame", of_n1())) == "/spec/count=7 /spec/locked=6 /spec/text=6 ");
  BOOST_TEST(
      changes_in(ask(client, "ListChanges", listed(kFirstNote, R"(,"path":"/spec/text")"))) ==
      at(1) +
          " resource.created /metadata/labels/l:>\"1\" /spec/count:>1 /spec/locked:>false"
          " /spec/text:>\"one\"\n" +
          at(5) +
          " resource.removed /metadata/labels/l:\"2\"> /spec/count:2> /spec/locked:false>"
          " /spec/text:\"one\"> /spec/topic:\"tea\"> /status/phase:\"Done\">\n" +
          at(6) + " resource.created /spec/locked:>false /spec/text:>\"one\"\n");
  // Made, removed and made again in one commit.
  const std::string note =
      R"("apiVersion":"personal.example/v1alpha1","kind":"Note","namespace":"a","name":"n2")";
  done(client.commit(R"([{"op":"create",)" + note +
                     R"(,"object":{"spec":{"text":"x"}}},{"op":"delete",)" + note +
                     R"(},{"op":"create",)" + note + R"(,"object":{"spec":{"text":"x"}}}])"));
  BOOST_TEST(blamed(ask(client, "Blame", R"({"resource":")" + kType + R"(/a/n2"})")) ==
             "/spec/locked=3 /spec/text=3 ");
  BOOST_TEST(run({"verify", "changed_paths"}).status == 0);
}

BOOST_AUTO_TEST_CASE(blames_the_right_change_where_only_the_object_around_is_indexed) {
  const auto box = [](int from, int value) {
    std::string members;
    for (int i = 0; i < 300; ++i)
      members += (i == 0 ? "\"k" : ",\"k") + std::to_string(i) +
                 "\":" + std::to_string(i < from ? 0 : value);
    return R"({"spec":{"box":{)" + members + "}}}";
  };
  done(client.call("PATCH", n1, box(0, 1)));                       // 5: all
  done(client.call("PATCH", n1, R"({"spec":{"box":{"k7":3}}})"));  // 6: one
  done(client.call("PATCH", n1, box(0, 2)));                       // 7: all
  done(client.call("PATCH", n1, box(20, 4)));                      // 8: most, and those to 0
  done(client.call("PATCH", n1, box(20, 5)));                      // 9: all but 20
  BOOST_TEST(query_one(database.conninfo(),
                       "SELECT count(*) FROM writ.changed_paths WHERE position = " + at(9)) == "1");
  for (const auto& [path, version] :
       std::initializer_list<std::pair<const char*, const char*>>{{"/spec/box/k7", "8"},
                                                                  {"/spec/box/k19", "8"},
                                                                  {"/spec/box/k20", "9"},
                                                                  {"/spec/text", "1"}})
    BOOST_TEST(blamed(ask(client, "Blame", of_n1(std::string(R"(,"path":")") + path + '"'))) ==
               std::string(path) + "=" + version + " ");
  // Without the content, nobody can tell which part changed.
  BOOST_TEST(run({"erase", "--position", at(8), "-m", "secret"}).status == 0);
  BOOST_TEST(blamed(ask(client, "Blame", of_n1(R"(,"path":"/spec/box/k7")"))) == "/spec/box=9 ");
  BOOST_TEST(run({"verify", "changed_paths"}).status == 0);
}

BOOST_AUTO_TEST_CASE(is_bounded_by_bytes) {
  const std::string text(900'000, 'x');
  for (int i = 0; i < 6; ++i)
    done(client.call("PATCH", n1, R"({"spec":{"text":")" + text + std::to_string(i) + "\"}}"));
  const HttpAnswer small = ask(client, "ListChanges", listed(kFirstNote));
  BOOST_TEST(small.body.size() < 64 * 1024U);
  BOOST_TEST(small.body.find("omittedBytes") != std::string::npos);
  const HttpAnswer large = ask(
      client, "ListChanges", R"({"largeValues":true,"filter":{"resource":")" + kFirstNote + "\"}}");
  BOOST_TEST(large.body.size() < 4 * 1024 * 1024U);
  BOOST_TEST(large.body.find("nextCursor") != std::string::npos);
}

BOOST_AUTO_TEST_CASE(can_be_put_back) {
  const auto revert = [&](const std::string& to, const std::string& version,
                          const HttpFields& headers = {}) {
    return ask(
        client, "Revert",
        of_n1(R"(,"reason":"why not","toVersion":")" + to + R"(","version":")" + version + '"'),
        headers);
  };
  const HttpAnswer dry =
      ask(client, "Revert", of_n1(R"(,"toVersion":"1","version":"4","dryRun":true)"));
  BOOST_TEST(dry.status == 200, dry.body);
  for (const char* path : {"/metadata/labels/l", "/spec/count", "/spec/topic"})
    BOOST_TEST(dry.body.find(path) != std::string::npos, path << " in " << dry.body);
  BOOST_TEST(dry.body.find("position") == std::string::npos, dry.body);
  const HttpAnswer reverted = revert("1", "4", {{"Idempotency-Key", "once"}});
  BOOST_REQUIRE_MESSAGE(reverted.status == 200, reverted.body);
  BOOST_TEST(reverted.json().at("version").text() == "5");
  BOOST_TEST(revert("1", "4", {{"Idempotency-Key", "once"}}).body == reverted.body);
  BOOST_TEST(changes_in(ask(client, "ListChanges",
                            listed(kFirstNote, R"(,"fromPosition":")" + at(5) + '"'))) ==
             at(5) +
                 " resource.updated /metadata/labels/l:\"2\">\"1\" /spec/count:2>1"
                 " /spec/topic:\"tea\">\n");
  const Json now = client.get(n1).json();
  BOOST_TEST(text_at(now, {"status", "phase"}) == "Done");
  const std::string told =
      ask(client, "ListChanges", listed(kFirstNote, R"(,"fromPosition":")" + at(5) + '"')).body;
  BOOST_TEST(told.find(R"("detail":{"reverted_to":"1"})") != std::string::npos, told);
  BOOST_TEST(told.find(R"("reason":"why not")") != std::string::npos, told);
  // If the object already has this content, there is no new version.
  BOOST_TEST(revert("5", "5").json().at("version").text() == "5");
  struct Row {
    const char* name;
    const char *to, *version;
    const char* code;
  };
  for (const Row& row :
       std::initializer_list<Row>{{"a stale version", "1", "4", "failed_precondition"},
                                  {"no such version", "9", "5", "not_found"},
                                  {"no version", "1", "0", "invalid_argument"}}) {
    const HttpAnswer answer = revert(row.to, row.version);
    BOOST_TEST(answer.code() == row.code, row.name << ": " << answer.body);
  }
  done(client.call("DELETE", n1));
  BOOST_TEST(revert("6", "6").code() == "not_found");
  BOOST_TEST(revert("5", "6").json().at("version").text() == "7");
  BOOST_TEST(client.get(n1).json().at("spec") == now.at("spec"));
  BOOST_TEST(revert("5", "6").code() == "failed_precondition");
  BOOST_TEST(std::stol(head()) == begin + 7);
}

BOOST_AUTO_TEST_CASE(is_watched_with_the_same_filters) {
  Watch all(writ.port(), begin);
  Watch one(writ.port(), -1,
            Json::parse(R"({"resource":")" + kFirstNote + R"(","path":"/spec/text"})"));
  BOOST_REQUIRE(one.begins());
  done(client.call("PATCH", n1, R"({"spec":{"count":9}})"));
  done(client.call("POST", note_path("b"), R"({"metadata":{"name":"n1"},"spec":{"text":"x"}})"));
  done(client.call("PATCH", n1, R"({"spec":{"text":"new"}})"));
  BOOST_REQUIRE(one.until([](const Watched& told) { return !told.positions.empty(); }));
  BOOST_TEST(one.stop().positions == std::vector<long>{begin + 7});
  BOOST_REQUIRE(all.until([](const Watched& told) { return told.positions.size() >= 7; }));
  BOOST_TEST(all.stop().changes.front().find(R"("resource":")" + kFirstNote) != std::string::npos);
}

BOOST_AUTO_TEST_CASE(is_there_at_every_earlier_moment) {
  const std::string notes = note_path("a");
  done(client.call("POST", notes, R"({"metadata":{"name":"n0"},"spec":{"text":"zero"}})"));  // 5
  done(client.call("POST", note_path("a-b"),
                   R"({"metadata":{"name":"n"},"spec":{"text":"x"}})"));  // 6
  done(client.call("DELETE", n1));                                        // 7
  const auto names = [&](const std::string& path) {
    const HttpAnswer answer = client.get(path);
    BOOST_REQUIRE_MESSAGE(answer.status == 200, answer.body);
    std::string all;
    const Json body = answer.json();
    for (const Json& item : body.at("items").elements())
      all += text_at(item, {"metadata", "name"}) + "@" +
             text_at(item, {"metadata", "resourceVersion"}) + " ";
    return all;
  };
  BOOST_TEST(names(notes) == "n0@" + at(5) + " ");
  BOOST_TEST(names(notes + "?at=" + at(6)) == "n0@" + at(5) + " n1@" + at(4) + " ");
  BOOST_TEST(names(notes + "?at=" + at(2)) == "n1@" + at(2) + " ");
  BOOST_TEST(names(notes + "?at=" + at(0)) == "");
  BOOST_TEST(names(kApi + "notes?at=" + at(6)) ==
             "n0@" + at(5) + " n1@" + at(4) + " n@" + at(6) + " ");
  BOOST_TEST(text_at(client.get(n1 + "?at=" + at(1)).json(), {"spec", "count"}) == "1");
  const std::string time = query_one(
      database.conninfo(),
      "SELECT to_char(recorded_at AT TIME ZONE 'UTC', 'YYYY-MM-DD\"T\"HH24:MI:SS.US\"Z\"')"
      " FROM writ.events WHERE position = " +
          at(2));
  BOOST_TEST(text_at(client.get(n1 + "?at=" + time).json(), {"spec", "count"}) == "2");
  BOOST_REQUIRE(run({"erase", "--position", at(2), "-m", "secret"}).status == 0);  // 8
  struct Row {
    const char* name;
    std::string path;
    const char* error;
  };
  for (const Row& row : std::initializer_list<Row>{
           {"not yet", n1 + "?at=" + at(0), "404 NotFound ResourceNotFound"},
           {"no more", n1 + "?at=" + at(7), "404 NotFound ResourceNotFound"},
           {"erased", n1 + "?at=" + at(2), "410 Gone Erased"},
           {"a list with it", notes + "?at=" + at(2), "410 Gone Erased"},
           {"the future", n1 + "?at=99999", "400 BadRequest"},
           {"a future time", notes + "?at=2999-01-01T00:00:00Z", "400 BadRequest"},
           {"no moment", n1 + "?at=yesterday", "400 BadRequest"},
           {"an index", notes + "?index=topic&value=tea&at=" + at(3), "400 BadRequest"},
       }) {
    const HttpAnswer answer = client.get(row.path);
    BOOST_TEST(error_text(answer).starts_with(row.error), row.name << ": " << answer.body);
  }
  BOOST_TEST(names(notes + "?at=" + at(3)) == "n1@" + at(3) + " ");
}

BOOST_AUTO_TEST_CASE(is_told_by_the_command_line) {
  struct Row {
    std::vector<std::string> arguments;
    std::vector<std::string> told;
  };
  for (const Row& row : std::initializer_list<Row>{
           {{"log", "-r", kFirstNote},
            {kFirstNote, "~ /spec/count: 1 -> 2", "+ /status/phase: Done"}},
           {{"log", "-r", kType, "--path", "/status"}, {"+ /status/phase: Done"}},
           {{"show", at(2)}, {"resource.updated", "~ /spec/count: 1 -> 2"}},
           {{"blame", "/spec/count", "-r", kFirstNote}, {"/spec/count  2", "anonymous"}},
           {{"diff", "v1", "v2", "-r", kFirstNote}, {kFirstNote, "+ /spec/topic: tea"}},
           {{"revert", "--to-version", "1", "-r", kFirstNote}, {"- /spec/topic: tea", "version 5"}},
           {{"revert", "--to-version", "5", "-r", kFirstNote}, {"nothing was written"}},
       }) {
    const WritRun told = run(row.arguments);
    BOOST_TEST_CONTEXT(row.arguments.front()) {
      BOOST_TEST(told.status == 0, told.err);
      for (const std::string& text : row.told)
        BOOST_TEST(told.out.find(text) != std::string::npos, text << " is not in " << told.out);
    }
  }
  BOOST_TEST(run({"log", "-r", "nonsense"}).status == 3);
  BOOST_TEST(run({"log", "-r", kFirstNote, "-d", "production"}).status == 2);
}

BOOST_AUTO_TEST_CASE(is_rebuilt_and_verified) {
  const auto rows = [&] {
    std::string all;
    for (const Row& row :
         query(database.conninfo(), "SELECT position, path FROM writ.changed_paths ORDER BY 1, 2"))
      all += row[0] + row[1] + " ";
    return all;
  };
  done(client.call("DELETE", n1));
  const std::string before = rows();
  BOOST_TEST(before == at(2) + "/spec/count " + at(2) + "/spec/topic " + at(3) +
                           "/metadata/labels/l " + at(4) + "/status/phase " + at(5) + " ");
  BOOST_TEST(run({"rebuild", "changed_paths"}).status == 0);
  BOOST_TEST(rows() == before);
  done(client.call("POST", note_path("a"), R"({"metadata":{"name":"n2"},"spec":{"text":"x"}})"));
  query(database.conninfo(),
        "UPDATE writ.resources SET data = replace(data::text, '\"x\"', '\"y\"')::json WHERE name = "
        "'n2'");
  const WritRun wrong = run({"verify"});
  BOOST_TEST(wrong.status == 8);
  BOOST_TEST((wrong.out + wrong.err).find("resources row default/" + kType + "/a/n2: /spec/text") !=
                 std::string::npos,
             wrong.out << wrong.err);
  BOOST_TEST(run({"rebuild", "resources"}).status == 0);
  BOOST_TEST(run({"verify"}).status == 0);
}

BOOST_AUTO_TEST_CASE(loses_what_is_erased_and_nothing_else) {
  // The current content of an object cannot be erased; the last content of a removed one can.
  BOOST_TEST(run({"erase", "--position", at(4), "-m", "secret"}).status != 0);
  done(client.call("DELETE", n1));
  BOOST_TEST(run({"erase", "--position", at(4), "-m", "secret"}).status == 0);
  const std::string told = ask(client, "ListChanges", listed(kFirstNote)).body;
  BOOST_TEST(told.find("Done") == std::string::npos, told);
  BOOST_TEST(told.find("tea") != std::string::npos, told);
  BOOST_TEST(ask(client, "Diff", of_n1(R"(,"from":{"version":"4"})")).code() ==
             "failed_precondition");
  for (const std::vector<std::string>& check :
       {std::vector<std::string>{"verify"}, {"verify", "changed_paths"}, {"rebuild", "resources"}})
    BOOST_TEST(run(check).status == 0, check.front());
}

BOOST_AUTO_TEST_SUITE_END()

namespace {

struct TokensOfReaders : Tokens {
  TokensOfReaders() : Tokens({"writer"}) {
    create("stranger", "admin", "*", {"--instance", "other"});
    create("auditor", "auditor", "*");
    create("of-a", "auditor", "ns:a");
    create("of-a-b", "auditor", "ns:a:b");
    create("viewer", "viewer", "ns:a");
    create("editor", "editor", "ns:a");
    create("of-settings", "auditor", "a");
  }
};

/// Resources of two instances, and readers with different roles.
struct Readers {
  Readers() {
    const auto write = [&](const std::string& who, const std::string& name_space) {
      const HttpAnswer answer =
          client.call("POST", note_path(name_space),
                      R"({"metadata":{"name":"n1"},"spec":{"text":"x"}})", tokens.as(who));
      BOOST_REQUIRE_MESSAGE(answer.status == 201, answer.body);
    };
    begin = std::stol(query_one(database.conninfo(), "SELECT position FROM writ.log_head"));
    write("writer", "a");    // 1
    write("writer", "a:b");  // 2
    write("stranger", "a");  // 3, of another instance
  }

  const TestDatabase database;
  const DefinitionFiles definitions;
  const TokensOfReaders tokens;
  WritProcess writ{definitions.with(tokens.with(on(database)))};
  ResourceClient client{writ.port()};
  long begin = 0;
};

}  // namespace

BOOST_AUTO_TEST_CASE(events_of_resources_are_exported_and_proven) {
  const TemporaryDirectory directory;
  const auto file = [&](const char* name) { return (directory.path() / name).string(); };
  make_signing_key(file("key"));
  const DefinitionFiles definitions;
  const TestDatabase database;
  std::vector<std::string> options = definitions.with(on(database));
  options.insert(options.end(), {"--signing-key", file("key"), "--data-dir", file("data")});
  const WritProcess writ(options);
  const auto run = [&](std::vector<std::string> arguments) {
    const WritRun ended = run_writ(
        std::move(arguments), {{"WRIT_URL", "http://127.0.0.1:" + std::to_string(writ.port())}});
    BOOST_TEST(ended.status == 0, ended.err);
    return ended.out;
  };
  ResourceClient client(writ.port());
  const std::string note = note_path("a", "n1");
  client.call("POST", note_path("a"), R"({"metadata":{"name":"n1"},"spec":{"text":"x"}})");
  client.call("DELETE", note);
  client.call("POST", note_path("a"), R"({"metadata":{"name":"n2"},"spec":{"text":"\u00e9"}})");
  const std::string head = query_one(database.conninfo(), "SELECT position FROM writ.log_head");
  std::ofstream(file("log")) << run({"export", "--checkpoint", file("note")});
  std::string key = run({"checkpoint", "--key"});
  key.resize(key.find('\n'));
  run({"verify-export", file("log"), "--key", key, "--checkpoint", file("note")});
  BOOST_TEST(run({"proof", head}).find(head) != std::string::npos);
}

BOOST_FIXTURE_TEST_CASE(the_history_of_resources_is_told_to_those_who_may_read_it, Readers) {
  const auto event = [&](int n) { return R"({"position":")" + std::to_string(begin + n) + "\"}"; };
  const std::string in_a = listed(kType + "/a"), below_a = listed(kType + "/a", R"(,"below":true)");
  const std::vector<std::string> columns = {"auditor", "of-a",   "of-a-b",      "viewer",
                                            "editor",  "writer", "of-settings", "stranger"};
  struct Asked {
    const char* name;
    const char* method;
    std::string request;
    std::vector<const char*> answers;  // the number of changes, or an error's first letters
  };
  for (const Asked& row : std::initializer_list<Asked>{
           {"everything", "ListChanges", listed(kType), {"3", "p", "p", "p", "p", "3", "p", "2"}},
           {"a namespace", "ListChanges", in_a, {"1", "1", "p", "p", "1", "1", "p", "1"}},
           {"and below", "ListChanges", below_a, {"2", "2", "p", "p", "2", "2", "p", "1"}},
           {"one below",
            "ListChanges",
            listed(kType + "/a:b/n1"),
            {"1", "1", "1", "p", "1", "1", "p", "0"}},
           {"an event", "GetEvent", event(1), {"0", "0", "p", "p", "0", "0", "p", "n"}},
           {"one below", "GetEvent", event(2), {"0", "0", "0", "p", "0", "0", "p", "n"}},
           {"of another instance", "GetEvent", event(3), {"n", "n", "p", "p", "n", "n", "p", "0"}},
           {"blame", "Blame", of_n1(), {"0", "0", "p", "p", "0", "0", "p", "0"}},
           {"a difference", "Diff", of_n1(), {"0", "0", "p", "p", "0", "0", "p", "0"}},
           {"a revert",
            "Revert",
            of_n1(R"(,"toVersion":"1","version":"1")"),
            {"p", "p", "p", "p", "0", "0", "p", "0"}},
       }) {
    for (std::size_t i = 0; i < columns.size(); ++i) {
      const HttpAnswer answer = ask(client, row.method, row.request, tokens.as(columns[i]));
      std::string told = answer.code().substr(0, 1);
      if (answer.status == 200) {
        const Json body = answer.json();
        const Json* const changes = body.find("changes");
        told = std::to_string(changes == nullptr ? 0 : changes->elements().size());
      }
      BOOST_TEST(told == row.answers[i],
                 row.name << " (" << row.method << ") to " << columns[i] << ": " << answer.body);
    }
  }
  // An earlier moment needs a role that the current state does not need.
  const std::string past = note_path("a", "n1") + "?at=" + std::to_string(begin + 1);
  BOOST_TEST(client.call("GET", past, "", tokens.as("viewer")).status == 403);
  BOOST_TEST(client.call("GET", past, "", tokens.as("of-a")).status == 200);
  BOOST_TEST(client.call("GET", note_path("a", "n1"), "", tokens.as("viewer")).status == 200);
}

}  // namespace writ::test
