// An option that decides what is stored, deleted or selected is honoured or refused.

#include <array>
#include <boost/test/unit_test.hpp>

#include "tests/lifecycle/store.h"

namespace writ::test {
namespace {

constexpr char kBadRequest[] = "400 BadRequest BadRequest";
constexpr char kNamespaces[] = "/api/v1/namespaces";

std::string percent_encoded(const std::string& text) {
  constexpr char kDigits[] = "0123456789ABCDEF";
  std::string out;
  for (const char c : text) out += {'%', kDigits[(c >> 4) & 0xf], kDigits[c & 0xf]};
  return out;
}

struct LabelledJobs : Store {
  LabelledJobs() {
    create({{"x", {}, R"({"text":"a=b"})"}, {"y", {"x"}, R"({"text":"c,d"})"}, {"z"}});
    call("PATCH", job("x"), R"({"metadata":{"labels":{"n":"5","team":"red"}}})");
    call("PATCH", job("y"), R"({"metadata":{"labels":{"n":"10","team":"blue"}}})");
  }
  std::string head() const { return sql("SELECT max(position) FROM events"); }
};

}  // namespace

BOOST_FIXTURE_TEST_SUITE(options, LabelledJobs)

BOOST_AUTO_TEST_CASE(that_cannot_be_honoured_change_nothing) {
  const std::string before = head();
  const std::string control = "/apis/control/" + uid_of(get(job("x"))) + "/c";
  const std::string deletion = operation("delete", "x").dump();
  struct Case {
    std::string method, path, body;
    int status;
  };
  for (const Case& row : std::vector<Case>{
           {"PUT", control + "?dryRun=All", R"({"version":0,"data":1})", 400},
           {"PATCH", job("x?labelSelector=other"), R"({"spec":{"text":""}})", 400},
           {"DELETE", job("x?propagationPolicy=Orphans"), "", 400},
           {"DELETE", job("x"), R"({"propagationPolicy":"orphan"})", 400},
           {"DELETE", job("x"), R"({"propagationPolicy":["Orphan"]})", 400},
           {"DELETE", job("x"), R"({"orphanDependents":"true"})", 400},
           {"DELETE", job("x?orphanDependents=yes"), "", 400},
           {"DELETE", job("x?orphanDependents=true&propagationPolicy=Foreground"), "", 400},
           {"DELETE", job("x?propagationPolicy=Orphan"), R"({"propagationPolicy":"Background"})",
            400},
           {"DELETE", job("x?fieldValidation=Strict"), R"({"propagation":"Orphan"})", 400},
           {"DELETE", job("x?dryRun=All&dryRun="), "", 400},
           {"DELETE", job("x?dryRun=All&propagationPolicy=Orphan"), "", 200},
           {"DELETE", job("x?uid=other"), "", 409},
           {"PATCH", job("x?uid=other"), R"({"spec":{"text":""}})", 409},
           {"PATCH", job("x/scale?resourceVersion=1"), R"({"spec":{"replicas":1}})", 409},
           {"PUT", job("x?resourceVersion=1"), get(job("x")).body, 409},
           {"PATCH", job("x?uid=" + uid_of(get(job("x")))), "{}", 200},
           {"POST", jobs() + "?uid=other", "{}", 400},
           {"PATCH", job("x/status"), R"({"status":{"conditions":"x"}})", 422},
           {"DELETE", job("x?dryRun="), "", 400},
           {"DELETE", job("x?uid="), "", 400},
           {"DELETE", job("x"), R"({"preconditions":{"uid":""}})", 400},
           {"DELETE", job("x?index=i&value=v"), "", 400},
           {"DELETE", job("x?at=1"), "", 400},
           {"POST", "/apis/commit", R"({"operations":[{"object":{},)" + deletion.substr(1) + "]}",
            400},
           {"DELETE", job("x?resourceVersion=1"), "", 409},
           {"DELETE", job("x?uid=a"), R"({"preconditions":{"uid":"b"}})", 400},
           {"DELETE", job("x?labelSelector=other"), "", 400},
           {"DELETE", jobs() + "?labelSelector=other", "", 405},
           {"POST", "/apis/commit", R"({"dryRun":["All"],"operations":[)" + deletion + "]}", 400}})
    BOOST_TEST(call(row.method, row.path, row.body).status == row.status, row.path << row.body);
  BOOST_TEST(call("DELETE", job("z"), "", "alice", {{"Impersonate-User", "bob"}}).status == 403);
  BOOST_TEST(head() == before);
  BOOST_TEST(get(control).status == 404);
}

BOOST_AUTO_TEST_CASE(a_patch_that_is_too_long_is_told_so) {
  const std::string message =
      call("PATCH", job("x"), Json::array(std::vector<Json>(10'001)).dump()).message();
  BOOST_TEST(contains(message, "the JSON patch is malformed: must"), message);
}

BOOST_AUTO_TEST_CASE(that_are_harmless_are_accepted) {
  const std::string query = "?fieldManager=m&pretty=true&timeout=30s&force=false&new=1&new=2";
  BOOST_TEST(names(jobs() + query + "&timeoutSeconds=5&watch=False&allowWatchBookmarks=true") ==
             "x y z");
  BOOST_TEST(call("PATCH", job("z" + query), "{}").status == 200);
  BOOST_TEST(call("DELETE", job("z" + query + "&gracePeriodSeconds=5&fieldValidation=Strict"),
                  R"({"kind":"DeleteOptions","gracePeriodSeconds":0,"preconditions":null})")
                 .status == 200);
}

BOOST_AUTO_TEST_CASE(of_reads_are_honoured_or_refused) {
  for (const std::string& path : {jobs(), job("x"), std::string(kNamespaces)}) {
    for (const char* query :
         {"?resourceVersion=999", "?resourceVersion=999&resourceVersionMatch=NotOlderThan"})
      BOOST_TEST(error_text(get(path + query)) == "504 Timeout ResourceVersionTooLarge",
                 path << query);
    for (const char* query :
         {"?resourceVersion=new", "?resourceVersionMatch=Exact",
          "?resourceVersionMatch=Exact&resourceVersion=0",
          "?resourceVersionMatch=Exact&resourceVersion=4&at=3", "?at=3&consistency=live",
          "?value=v", "?shardSelector=s", "?labelSelector=a&labelSelector=b",
          "?watch=1&timeoutSeconds=1&continue=c",
          "?watch=1&timeoutSeconds=1&sendInitialEvents=1&resourceVersionMatch=Exact&"
          "resourceVersion=3"})
      BOOST_TEST(get(path + query).status == 400, path << query);
    BOOST_TEST(get(path + "?resourceVersionMatch=NotOlderThan&resourceVersion=" + head()).status ==
               200);
  }
  BOOST_TEST(get(job("x?watch=true")).status == 400);
  BOOST_TEST(get(job("x?labelSelector=team")).status == 200);
  BOOST_TEST(get(job("z?labelSelector=team")).status == 404);
  create({{.name = "j", .name_space = "b"}});
  BOOST_TEST(names(kNamespaces + std::string("?fieldSelector=metadata.name%3Db")) == "b");
  BOOST_TEST(names(kNamespaces + std::string("?labelSelector=team")) == "");
}

BOOST_AUTO_TEST_CASE(decide_how_a_watch_begins) {
  const auto watch_until = [&](const std::string& path, const char* text) {
    return ApiClient(server->port()).get_until(path, text, tokens.as("alice")).body;
  };
  for (std::string path : {jobs(), std::string(kNamespaces)}) {
    BOOST_TEST(contains(watch_until(path + "?watch=True", "ADDED"), "ADDED"), path);
    path += "?watch=true&resourceVersionMatch=NotOlderThan&sendInitialEvents=";
    BOOST_TEST(get(path + "false&timeoutSeconds=1").body == "");
    const std::string events =
        watch_until(path + "true&resourceVersion=" + head(), "initial-events-end");
    BOOST_TEST((contains(events, "ADDED") && contains(events, "initial-events-end")), events);
  }
}

BOOST_AUTO_TEST_CASE(validate_fields_of_metadata_and_of_a_scale) {
  for (const auto& [method, path, body, field] : std::vector<std::array<std::string, 4>>{
           {"POST", jobs(), R"({"metadata":{"lables":{}},"spec":{}})", "metadata.lables"},
           {"POST", jobs(),
            R"({"metadata":{"ownerReferences":[{"apiVersion":"acme.example/v1","kind":"Job",)"
            R"("name":"x","uuid":"1"}]},"spec":{}})",
            "metadata.ownerReferences[0].uuid"},
           {"PATCH", job("x"), R"({"metadata":{"lables":{"a":"b"}}})", "metadata.lables"},
           {"PATCH", job("x/status"), R"([{"op":"add","path":"/metadata/x","value":1}])",
            "metadata.x"},
           {"PUT", job("x/scale"), R"({"spec":{"replica":3}})", "spec.replica"}}) {
    BOOST_TEST(call(method, path + "?fieldValidation=Strict", body).message() ==
               "unknown fields: " + field);
    BOOST_TEST(contains(call(method, path, body).header("Warning"), field), field);
    BOOST_TEST(call(method, path + "?fieldValidation=Ignore", body).header("Warning") == "");
  }
  Json exported = get(job("y")).json();
  exported["metadata"]["managedFields"] = Json::array();
  BOOST_TEST(call("PUT", job("y?fieldValidation=Strict"), exported.dump()).status == 200);
}

BOOST_AUTO_TEST_CASE(select_by_the_grammar_of_kubernetes) {
  const auto by = [&](const std::string& what, const std::string& selector) {
    return names(jobs() + "?" + what + "Selector=" + percent_encoded(selector));
  };
  for (const char* malformed : {"n!=5;a=b", "n!=5 a", "n!==5", "!n;a", "n notin (5;6)",
                                "n notin ((5))", "n>x", "n>=5", "!n>5", "!-n", "n!='5'", "n,"})
    BOOST_TEST(by("label", malformed) == kBadRequest, malformed);
  BOOST_TEST(by("label", "n>5") == "y");
  BOOST_TEST(by("label", "n < 10") == "x");
  BOOST_TEST(by("label", "team in (red, blue), n != 5, !a.b/c") == "y");
  for (const char* malformed : {"metadata.name!=x;a=b", "metadata.name=x;a=b", "spec.text!==x"})
    BOOST_TEST(by("field", malformed) == kBadRequest, malformed);
  BOOST_TEST(by("field", "spec.text=a=b") == "x");
  BOOST_TEST(by("field", R"(spec.text!=a\=b)") == "y z");
  BOOST_TEST(by("field", R"(spec.text=c\,d)") == "y");
  BOOST_TEST(by("field", "spec.text!=(,metadata.name=z") == "z");
}

BOOST_AUTO_TEST_CASE(may_be_reordered_between_pages) {
  const auto page = [&](const std::string& labels, const std::string& fields) {
    return jobs() + "?limit=1&labelSelector=" + percent_encoded(labels) +
           "&fieldSelector=" + percent_encoded(fields);
  };
  const std::string fields = "metadata.name!=q,metadata.namespace=a";
  const std::string cursor =
      "&continue=" +
      text_at(get(page("n>1,team in (red,blue)", fields)).json(), {"metadata", "continue"});
  BOOST_TEST(names(page("team in (blue, red), n>1", "metadata.namespace==a,metadata.name!=q") +
                   cursor) == "y");
  for (const char* other : {"n<1,team in (red,blue)", "n>1,team notin (red,blue)", "n>1,team=red"})
    BOOST_TEST(names(page(other, fields) + cursor) == "400 BadRequest ResourceContinueInvalid");
}

BOOST_AUTO_TEST_SUITE_END()

BOOST_FIXTURE_TEST_CASE(a_replacement_conflicts_with_earlier_changes_of_its_commit, LabelledJobs) {
  Json replace = operation("replace", "z");
  replace["object"] = Json::parse(R"({"spec":{"text":"new"}})");
  Json status = operation("patchStatus", "z"), label = operation("patchMetadata", "z");
  status["patch"] = Json::parse(R"({"status":{"phase":"Done"}})");
  label["patch"] = Json::parse(R"({"metadata":{"labels":{"a":"b"}}})");
  for (const Json& earlier : {status, label, replace})
    BOOST_TEST(error_text(commit({earlier, replace})) ==
               "409 Conflict ResourceVersionConflict operations[1]");
  BOOST_TEST(commit({replace, status}).status == 200);
  BOOST_TEST(text_at(get(job("z")).json(), {"status", "phase"}) == "Done");
}

BOOST_FIXTURE_TEST_CASE(printing_escapes_terminal_controls, Store) {
  const std::string controls = R"(\u001b[2J\u000d\u009b\u007f\u202e)";
  create({{"j", {}, R"({"text":")" + controls + R"(\né\t"})"}});
  const std::string object = get(job("j")).body;
  BOOST_TEST(call("POST", "/apis/print", object).body == controls + "\né\t");
  BOOST_TEST(call("GET", job("j"), "", "alice", {{"Accept", "text/plain"}}).body ==
             controls + "\né\t");
  BOOST_TEST(call("POST", "/apis/print?form=summarize", object).body == controls + "\\u000aé\t");
  const std::string untyped = R"({"kind":")" + controls + "\"}";
  BOOST_TEST(call("POST", "/apis/print?form=summarize", untyped).body == controls + "/\n");
  BOOST_TEST(contains(call("POST", "/apis/print", untyped).body, R"(\u009b\u007f\u202e)"));
}

}  // namespace writ::test
