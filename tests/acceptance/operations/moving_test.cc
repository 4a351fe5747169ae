// Moves from the private PostgreSQL to the operator's own database, by the steps in
// docs/operations/database.md.

#include <boost/test/unit_test.hpp>

#include "tests/acceptance/support/api_client.h"
#include "tests/acceptance/support/private_data.h"
#include "tests/acceptance/support/recipe.h"
#include "tests/acceptance/support/tokens.h"
#include "tests/acceptance/support/writ_process.h"
#include "tests/support/wait.h"

namespace writ::test {
namespace {

using Arguments = std::vector<std::string>;

Arguments concatenated(Arguments first, const Arguments& second) {
  first.insert(first.end(), second.begin(), second.end());
  return first;
}

bool has(const std::string& text, const std::string& part) {
  return text.find(part) != std::string::npos;
}

/// A private service with a token, `ci`, that has written; and a copy of its database on another
/// server.
struct Moved {
  Moved() {
    std::string secret = run_writ({"token", "create", "--data-dir", data.path(), "--name", "ci",
                                   "--role", "admin", "--scope", "*"})
                             .out;
    secret.pop_back();
    ci = Tokens::bearer(secret);
    WritProcess writ({"--data-dir", data.path()});
    ApiClient client(writ.port());
    BOOST_REQUIRE(client.call("CreateSettings", create_json(key_json("a"), queue_settings("q")), ci)
                      .version() == 1);
    follow(recipe("docs/operations/database.md", "While the old server runs"), data.path(),
           {{"WRIT_MIGRATE_URL", database.conninfo()}});
    // Nothing can be written after the dump, so nothing is lost.
    BOOST_TEST(
        client.call("UpdateSettings", update_json(key_json("a"), queue_settings("late"), 1), ci)
            .code() == "unavailable");
    BOOST_TEST(client.call("GetSettings", std::string(R"({"key":{"domain":"a"}})"), ci).status ==
               200);
    BOOST_REQUIRE(writ.stop() == 0);
  }

  const PrivateData data;
  const TemporaryDirectory directory;
  const TestDatabase database = TestDatabase::empty();
  HttpFields ci;
};

}  // namespace

BOOST_FIXTURE_TEST_SUITE(a_database_that_moved, Moved)

BOOST_AUTO_TEST_CASE(is_served_to_the_same_callers_with_the_same_data_directory) {
  WritProcess writ(concatenated({"--data-dir", data.path()}, on(database)));
  BOOST_TEST(has(writ.log(), "callers need a token"), writ.log());
  BOOST_TEST(!has(writ.log(), "no checkpoints"), writ.log());
  ApiClient client(writ.port());
  const Json update = update_json(key_json("a"), queue_settings("r"), 1);
  BOOST_TEST(client.call("UpdateSettings", update).code() == "unauthenticated");
  BOOST_TEST(client.call("UpdateSettings", update, ci).version() == 2);
  const auto checkpoint = client.send("POST", "/writ.audit.v1.AuditService/GetCheckpoint",
                                      "application/json", "{}", ci);
  BOOST_TEST(checkpoint.status == 200, checkpoint.body);
}

BOOST_AUTO_TEST_CASE(is_not_served_to_everybody_because_its_tokens_stayed_behind) {
  const Arguments elsewhere = concatenated({"--data-dir", directory.path() / "new"}, on(database));
  const WritRun refused = run_writ(concatenated({"serve", "--listen", "127.0.0.1:0"}, elsewhere));
  BOOST_TEST(refused.status == 1);
  for (const char* words : {"--token-file", "--data-dir", "--allow-anonymous"})
    BOOST_TEST(has(refused.err, words), refused.err);
  WritProcess open(concatenated(elsewhere, {"--allow-anonymous"}));
  BOOST_TEST(has(open.log(), "no checkpoints are signed"), open.log());
}

BOOST_AUTO_TEST_CASE(is_not_served_before_the_log_is_there) {
  const TestDatabase empty = TestDatabase::empty();
  const WritRun refused = run_writ(
      concatenated({"serve", "--listen", "127.0.0.1:0", "--data-dir", data.path()}, on(empty)));
  BOOST_TEST(refused.status == 1);
  BOOST_TEST(has(refused.err, "load it into the database first"), refused.err);
}

BOOST_AUTO_TEST_SUITE_END()

BOOST_AUTO_TEST_CASE(a_move_that_was_given_up_leaves_a_service_that_writes) {
  const std::string manual = "docs/operations/database.md";
  const PrivateData data;
  const TestDatabase database = TestDatabase::empty();
  WritProcess writ({"--data-dir", data.path()});
  ApiClient client(writ.port());
  const Json create = create_json(key_json("a"), queue_settings("q"));
  follow(recipe(manual, "While the old server runs"), data.path(),
         {{"WRIT_MIGRATE_URL", database.conninfo()}});
  BOOST_TEST(client.call("CreateSettings", create).code() == "unavailable");
  follow(recipe(manual, "To abort the migration"), data.path(), {{"OLD", data.conninfo()}});
  BOOST_TEST(wait_until([&] { return client.get("/readyz").status == 200; }));
  BOOST_TEST(client.call("CreateSettings", create).version() == 1);
}

BOOST_AUTO_TEST_CASE(the_private_database_of_a_running_service_is_served_by_no_other) {
  const PrivateData data;
  const WritProcess owner({"--data-dir", data.path()});
  const TemporaryDirectory elsewhere;
  const WritRun refused = run_writ({"serve", "--listen", "127.0.0.1:0", "--data-dir",
                                    elsewhere.path(), "--database-url", data.conninfo()});
  BOOST_TEST(refused.status == 1);
  BOOST_TEST(has(refused.err, "the database belongs to a running `writ serve`"), refused.err);
}

BOOST_AUTO_TEST_CASE(a_token_that_nobody_used_closes_the_log_for_services_without_tokens) {
  for (const bool while_it_runs : {true, false}) {
    BOOST_TEST_CONTEXT("the token is made while the service runs: " << while_it_runs) {
      const TestDatabase database = TestDatabase::empty();
      const TemporaryDirectory directory;
      const Arguments here = concatenated({"--data-dir", directory.path() / "here"}, on(database));
      const Arguments elsewhere =
          concatenated({"--data-dir", directory.path() / "new"}, on(database));
      auto writ = std::make_unique<WritProcess>(here);
      const Json create = create_json(key_json("a"), queue_settings("q"));
      BOOST_TEST(ApiClient(writ->port()).call("CreateSettings", create).version() == 1);
      if (!while_it_runs) BOOST_TEST(writ->stop() == 0);
      BOOST_TEST(run_writ({"token", "create", "--data-dir", directory.path() / "here", "--name",
                           "ci", "--role", "admin", "--scope", "*"})
                     .status == 0);
      if (!while_it_runs) writ = std::make_unique<WritProcess>(here);
      BOOST_TEST(writ->await_log("callers need a token"));
      BOOST_TEST(writ->stop() == 0);

      const WritRun refused =
          run_writ(concatenated({"serve", "--listen", "127.0.0.1:0"}, elsewhere), {},
                   std::chrono::seconds(10));
      BOOST_TEST(refused.status == 1);
      BOOST_TEST(has(refused.err, "--allow-anonymous"), refused.err);
      BOOST_TEST(WritProcess(concatenated(elsewhere, {"--allow-anonymous"})).stop() == 0);
    }
  }
}

}  // namespace writ::test
