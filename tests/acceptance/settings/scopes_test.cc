// What clients ask for orientation: which scopes exist, who the caller is, and which settings there
// are.

#include <boost/test/unit_test.hpp>

#include "tests/acceptance/support/api_client.h"
#include "tests/acceptance/support/tokens.h"
#include "tests/acceptance/support/writ_process.h"
#include "tests/support/wait.h"

namespace writ::test {
namespace {

const std::string kList = "/writ.settings.v1.ScopeService/ListScopes";
const std::string kPreview = "/writ.settings.v1.ScopeService/PreviewChange";
const std::string kWho = "/writ.identity.v1.IdentityService/WhoAmI";

struct Listed {
  Listed() {
    client.always(tokens.as("writer"));
    for (const auto& [domain, project] :
         {std::pair("", ""), {"d1", ""}, {"d1", "p1"}, {"d1", "p2"}, {"d1-x", "p"}, {"d2", "p1"}})
      BOOST_REQUIRE_EQUAL(
          client.call("CreateSettings", create_json(key_json(domain, project), queue_settings("q")))
              .status,
          200);
  }

  HttpAnswer ask(const std::string& path, const std::string& request, const std::string& who) {
    return client.send("POST", path, "application/json", request, tokens.as(who));
  }

  /// The scopes of all pages, as `d1/p1 ` or `*1 ` with the number of projects.
  std::string list(const std::string& who, const std::string& more = "") {
    std::string names, cursor;
    do {
      const HttpAnswer answer = ask(kList, R"({"cursor":")" + cursor + "\"" + more + "}", who);
      BOOST_REQUIRE_MESSAGE(answer.status == 200, answer.body);
      const Json page = answer.json();
      if (const Json* scopes = page.find("scopes"))
        for (const Json& scope : scopes->elements()) names += name_of(scope) + " ";
      const Json* const next = page.find("nextCursor");
      cursor = next == nullptr ? "" : next->text();
    } while (!cursor.empty());
    return names;
  }

  static std::string name_of(const Json& scope) {
    const Json* const domain = scope.at("key").find("domain");
    std::string name = domain == nullptr ? "*" : domain->text();
    if (const Json* project = scope.at("key").find("project")) name += "/" + project->text();
    if (const Json* projects = scope.find("projects")) name += ":" + projects->text();
    return name;
  }

  bool await_token(const std::string& who) {
    return wait_until([&] { return ask(kWho, "{}", who).status == 200; });
  }

  TestDatabase database;
  Tokens tokens{{"writer"}};
  WritProcess writ{tokens.with(on(database))};
  ApiClient client{writ.port()};
};

}  // namespace

BOOST_AUTO_TEST_SUITE(scopes)

BOOST_FIXTURE_TEST_CASE(are_listed_page_by_page_with_what_they_say, Listed) {
  const std::string all = "* d1-x/p d1 d1/p1 d1/p2 d2/p1 ";
  const std::string domains = "* d1:2 d1-x:1 d2:1 ";
  for (const char* size : {"0", "1", "2", "4", "1000"}) {
    const std::string paged = R"(,"pageSize":)" + std::string(size);
    BOOST_TEST(list("writer", paged) == all, size);
    BOOST_TEST(list("writer", paged + R"(,"withoutProjects":true)") == domains, size);
    BOOST_TEST(list("writer", paged + R"(,"key":{"domain":"d1"})") == "d1 d1/p1 d1/p2 ", size);
  }
  BOOST_TEST(list("writer", R"(,"key":{"domain":"d1","project":"p1"})") == "d1/p1 ");
  const HttpAnswer one = ask(kList, R"({"key":{"domain":"d2"}})", "writer");
  BOOST_TEST(one.body ==
             R"({"scopes":[{"key":{"domain":"d2","project":"p1"},"version":"1","settings":)" +
                 queue_settings("q").dump() + "}]}");
}

BOOST_FIXTURE_TEST_CASE(are_listed_to_those_who_may_read_them, Listed) {
  tokens.create("one", "viewer", "d1/p1");
  tokens.create("some", "viewer", "d2/p1", {"--scope", "d1", "--scope", "d1/p2"});
  BOOST_REQUIRE(await_token("one"));
  BOOST_REQUIRE(await_token("some"));
  BOOST_TEST(list("one") == "d1/p1 ");
  BOOST_TEST(list("one", R"(,"key":{"domain":"d2"})") == "");
  BOOST_TEST(list("some", R"(,"pageSize":1)") == "d1 d1/p1 d1/p2 d2/p1 ");
  BOOST_TEST(list("some", R"(,"withoutProjects":true)") == "d1:2 d2:1 ");
  // The answer names the domain, but nothing about it.
  BOOST_TEST(ask(kList, R"({"withoutProjects":true})", "one").body ==
             R"({"scopes":[{"key":{"domain":"d1"},"projects":"1"}]})");
}

BOOST_FIXTURE_TEST_CASE(are_not_listed_for_a_request_that_makes_no_sense, Listed) {
  for (const char* request : {R"({"pageSize":1001})", R"({"cursor":"x"})", R"({"cursor":"v1::a"})",
                              R"({"key":{"project":"p"}})"})
    BOOST_TEST(ask(kList, request, "writer").code() == "invalid_argument", request);
}

BOOST_FIXTURE_TEST_CASE(are_listed_as_they_were_at_a_position, Listed) {
  // Each of the first positions began a scope: the instance, d1, d1/p1.
  const auto write = [&](const char* domain, const Json& settings) {
    BOOST_REQUIRE_EQUAL(
        client.call("UpdateSettings", update_json(key_json(domain), settings, 1)).status, 200);
  };
  write("d1", queue_settings("later"));
  BOOST_TEST(list("writer", R"(,"position":"3","pageSize":1)") == "* d1 d1/p1 ");
  BOOST_TEST(list("writer", R"(,"position":"3","withoutProjects":true)") == "* d1:1 ");
  const auto body = [&](const std::string& position) {
    return ask(kList, R"({"key":{"domain":"d1"},"pageSize":1,"position":")" + position + "\"}",
               "writer")
        .body;
  };
  BOOST_TEST(body("3").find(R"("version":"1","settings":)" + queue_settings("q").dump()) !=
             std::string::npos);
  BOOST_TEST(body("7").find("later") != std::string::npos);
  BOOST_TEST(ask(kList, R"({"position":"8"})", "writer").code() == "out_of_range");
  tokens.create("viewer", "viewer", "*");
  BOOST_REQUIRE(await_token("viewer"));
  BOOST_TEST(ask(kList, R"({"position":"3"})", "viewer").code() == "permission_denied");
}

BOOST_FIXTURE_TEST_CASE(are_found_by_a_setting_that_they_set, Listed) {
  const std::string queue = R"(,"path":"run.default_queue","pageSize":2)";
  BOOST_REQUIRE_EQUAL(
      client.call("UpdateSettings", update_json(key_json("d1", "p1"), Json::object(), 1)).status,
      200);
  BOOST_TEST(list("writer", queue) == "* d1-x/p d1 d1/p2 d2/p1 ");
  BOOST_TEST(list("writer", queue + R"(,"position":"3")") == "* d1 d1/p1 ");
  BOOST_TEST(list("writer", R"(,"path":"labels")") == "");
  for (const char* request : {R"({"path":"run"})", R"({"path":"labels","withoutProjects":true})"})
    BOOST_TEST(ask(kList, request, "writer").code() == "invalid_argument", request);
}

BOOST_FIXTURE_TEST_CASE(are_listed_in_pages_of_about_a_mebibyte, Listed) {
  for (const char* project : {"a", "b", "c"})
    client.call("CreateSettings", create_json(key_json("large", project), large_settings()));
  const HttpAnswer page = ask(kList, R"({"key":{"domain":"large"}})", "writer");
  BOOST_TEST(page.body.size() > 1'000'000u);
  BOOST_TEST(list("writer", R"(,"key":{"domain":"large"})") == "large/a large/b large/c ");
}

BOOST_FIXTURE_TEST_CASE(are_printed_by_the_command_line, Listed) {
  const auto run = [&](std::vector<std::string> arguments) {
    return run_writ(std::move(arguments),
                    {{"WRIT_URL", "http://127.0.0.1:" + std::to_string(writ.port())},
                     {"WRIT_TOKEN", tokens.secret("writer")}})
        .out;
  };
  BOOST_TEST(run({"scopes", "-d", "d2"}) ==
             "SCOPE  VERSION  SETS\nd2/p1  1        run.default_queue=q\n");
  BOOST_TEST(run({"scopes", "--without-projects"}).find("d1        1        2") !=
             std::string::npos);
  BOOST_TEST(run({"scopes", "-d", "none"}) == "no scope has settings\n");
}

BOOST_AUTO_TEST_SUITE_END()

BOOST_AUTO_TEST_SUITE(a_preview)

/// `settings.run.default_queue: OLD -> NEW; following: …; keeping: …` of each setting in effect.
std::string effects(const HttpAnswer& answer) {
  std::string text = std::to_string(answer.status);
  const Json preview = answer.json();
  const Json* const leaves = preview.find("inEffect");
  if (leaves == nullptr) return text;
  for (const Json& leaf : leaves->elements()) {
    const Json& change = leaf.at("change");
    text += " " + change.at("path").text() + ":";
    for (const char* side : {"before", "after"}) {
      const Json* const value = change.find(side);
      text += " " + (value == nullptr ? "-" : value->at("value").text());
    }
    for (const char* where : {"following", "keeping"}) {
      const Json* const scopes = leaf.find(where);
      if (scopes == nullptr) continue;
      text += std::string(" ") + where + " " + scopes->at("count").text() + ":";
      for (const Json& scope : scopes->at("first").elements()) {
        text += " " + Listed::name_of(scope);
        if (const Json* value = scope.find("value")) text += "=" + value->at("value").text();
      }
    }
  }
  return text;
}

BOOST_FIXTURE_TEST_CASE(tells_which_scopes_follow_and_which_keep_their_own_value, Listed) {
  client.call("CreateSettings", create_json(key_json("d3", "own"), queue_settings("own")));
  client.call("CreateSettings", create_json(key_json("d3", "empty"), Json::object()));
  const auto preview = [&](const Json& key, const Json& settings, long version) {
    return effects(ask(kPreview, update_json(key, settings, version).dump(), "writer"));
  };
  BOOST_TEST(preview(key_json("d3"), queue_settings("new"), 0) ==
             "200 run.default_queue: q new following 1: d3/empty keeping 1: d3/own=own");
  BOOST_TEST(preview(key_json(""), queue_settings("new"), 1) ==
             "200 run.default_queue: q new following 1: d3/empty keeping 6: d1-x/p=q d1=q d1/p1=q "
             "d1/p2=q d2/p1=q d3/own=own");
  BOOST_TEST(preview(key_json("d1", "p1"), Json::object(), 1) == "200");
  BOOST_TEST(preview(key_json(""), Json::object(), 1).starts_with("200 run.default_queue: q - "));
  // Nothing of it was written.
  BOOST_TEST(client.call("GetSettings", Json::object({{"key", key_json("d3")}})).body.find("new") ==
             std::string::npos);
}

BOOST_FIXTURE_TEST_CASE(is_refused_as_the_change_would_be, Listed) {
  tokens.create("reader", "auditor", "*");
  BOOST_REQUIRE(await_token("reader"));
  const auto code = [&](const Json& request, const std::string& who = "writer") {
    return ask(kPreview, request.dump(), who).code();
  };
  const Json queue = queue_settings("new");
  BOOST_TEST(code(update_json(key_json("d1"), queue, 1), "reader") == "permission_denied");
  BOOST_TEST(code(update_json(key_json("d1"), queue, 2)) == "failed_precondition");
  BOOST_TEST(code(update_json(key_json("new"), queue, 1)) == "not_found");
  BOOST_TEST(code(create_json(key_json("d1"), queue)) == "already_exists");
  BOOST_TEST(code(create_json(key_json("", "p"), queue)) == "invalid_argument");
}

BOOST_AUTO_TEST_SUITE_END()

BOOST_AUTO_TEST_SUITE(a_caller)

BOOST_FIXTURE_TEST_CASE(is_told_name_roles_and_until_when, Listed) {
  tokens.create("ann", "auditor", "d1", {"--scope", "d2/p1", "--expires-in", "1h"});
  BOOST_REQUIRE(await_token("ann"));
  const HttpAnswer ann = ask(kWho, "{}", "ann");
  BOOST_TEST(
      ann.body.starts_with(
          R"({"name":"ann","roles":[{"role":"auditor","scopes":["d1","d2/p1"]}],"expires":"20)"),
      ann.body);
  BOOST_TEST(ask(kWho, "{}", "writer").body ==
             R"({"name":"writer","roles":[{"role":"editor","scopes":["*"]}]})");
  BOOST_TEST(ApiClient(writ.port()).send("POST", kWho, "application/json", "{}").status == 401);
}

BOOST_AUTO_TEST_CASE(is_anonymous_and_an_administrator_without_tokens) {
  const TestDatabase database;
  WritProcess writ(database);
  BOOST_TEST(ApiClient(writ.port()).send("POST", kWho, "application/json", "{}").body ==
             R"({"name":"anonymous","roles":[{"role":"admin","scopes":["*"]}]})");
}

BOOST_AUTO_TEST_SUITE_END()

BOOST_AUTO_TEST_SUITE(the_schema)

BOOST_FIXTURE_TEST_CASE(tells_each_setting_with_help_and_rules, Listed) {
  const HttpAnswer answer = ApiClient(writ.port()).get("/schema/settings");
  BOOST_TEST(answer.header("Content-Type") == "application/json");
  for (
      const char* part :
      {R"({"path":"run.default_queue","type":"string","help":"Queue of a run that names none","valueField":"stringValue"})",
       R"("type":"quantity","help":"Number of accelerators, e.g. 1","rules":{"quantity":{"refuseNegative":true}},"valueField":"quantityValue")",
       R"("path":"labels","type":"string_map")", R"("type":"int64")", R"("type":"bool")",
       R"("type":"accelerator")",
       R"("path":"task_resource.max","help":"Ceiling for the requests and limits of every task","rules":{"upperBoundOf":"min"})"})
    BOOST_TEST(answer.body.find(part) != std::string::npos, part << " in " << answer.body);
}

BOOST_AUTO_TEST_SUITE_END()

}  // namespace writ::test
