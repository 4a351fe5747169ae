#include <boost/test/unit_test.hpp>

#include "tests/acceptance/support/tokens.h"
#include "tests/acceptance/support/watching.h"
#include "tests/limits/items.h"

namespace writ::test {

BOOST_AUTO_TEST_SUITE(a_token_of_one_instance)

BOOST_FIXTURE_TEST_CASE(reads_nothing_of_another_on_any_route, ItemServer) {
  Tokens tokens;
  tokens.create("secret-actor", "admin", "*");
  tokens.create("stranger", "admin", "*", {"--instance", "other"});
  start("", "indexes: {kind: /kind}", tokens.with({}));
  const HttpFields owner = tokens.as("secret-actor"), stranger = tokens.as("stranger");
  const std::string items = replaced(kItems, "v1/items", "secret/items");
  const std::string uid = uid_of(call("POST", items, R"({"metadata":{"name":"a"}})", owner));
  call("PATCH", items + "/a", R"({"spec":{"a":"secret"}})", owner);
  call("PUT", "/apis/control/" + uid + "/c", R"({"version":0,"data":{"a":"secret"}})", owner);
  call("POST", "/writ.admin.v1.AdminService/Erase", R"({"position":2,"reason":"secret"})", owner);

  const std::string audit = "/writ.audit.v1.AuditService/", all = "/apis/test.example/v1/items";
  const std::pair<std::string, std::string> requests[] = {
      {"/log/tile/entries/000.p/4", ""},
      {"/log/tile/%65ntries/000.p/4", ""},
      {all, ""},
      {all + "?at=3", ""},
      {all + "?index=kind&value=Item", ""},
      {"/api/v1/namespaces", ""},
      {"/apis/control/" + uid + "/c", ""},
      {audit + "ListChanges", "{}"},
      {audit + "ListChanges", R"({"filter":{"actor":"secret-actor"}})"},
      {audit + "ListChanges", R"({"filter":{"resource":"items.v1.test.example"}})"},
      {audit + "GetEvent", R"({"position":3})"},
      {audit + "GetEvent", R"({"position":4})"},
  };
  for (const auto& request : requests) {
    const auto reveals = [&](const HttpFields& caller) {
      return call(request.second.empty() ? "GET" : "POST", request.first, request.second, caller)
                 .body.find("secret") != std::string::npos;
    };
    BOOST_TEST(reveals(owner), request.first << request.second);
    BOOST_TEST(!reveals(stranger), request.first << request.second);
  }
  const auto watch_reveals = [&](const std::string& query, const HttpFields& caller) {
    const HttpAnswer answer = ApiClient(server->port()).get_until(all + query, "secret", caller);
    return answer.body.find("secret") != std::string::npos;
  };
  BOOST_TEST(watch_reveals("?watch=true", owner));
  BOOST_TEST(!watch_reveals("?watch=true&timeoutSeconds=1", stranger));
  // Hashes are all that it needs to check its own proofs.
  for (const char* path : {"/log/tile/0/000.p/4", "/metrics"}) {
    const HttpAnswer answer = call("GET", path, "", stranger);
    BOOST_TEST(answer.status == 200, path);
    BOOST_TEST(answer.body.find("secret") == std::string::npos, path);
  }
  call("POST", kItems, "{}", stranger);
  Watch watch(server->port(), 1, Json::object(), stranger);
  BOOST_REQUIRE(watch.until([](const Watched& seen) { return seen.resume == 5; }));
  BOOST_TEST(watch.stop().positions == std::vector<long>{5});
}

// Its streams would be read as those of the instance before the slash.
BOOST_AUTO_TEST_CASE(cannot_have_a_slash_in_the_instance) {
  Tokens tokens;
  BOOST_CHECK_EXCEPTION(tokens.create("a", "admin", "*", {"--instance", "team/a"}),
                        std::runtime_error, [](const auto& e) {
                          return std::string(e.what()).find("must not contain '/'") !=
                                 std::string::npos;
                        });
}

BOOST_AUTO_TEST_SUITE_END()

}  // namespace writ::test
