#include <pwd.h>
#include <unistd.h>

#include <boost/test/unit_test.hpp>
#include <cstdlib>
#include <fstream>

#include "events/database/connection.h"
#include "tests/acceptance/support/api_client.h"
#include "tests/acceptance/support/local_postgres.h"
#include "tests/acceptance/support/log_checks.h"
#include "tests/acceptance/support/writ_process.h"
#include "tests/support/wait.h"

namespace writ::test {
namespace {

constexpr char kPgBouncer[] = "/usr/sbin/pgbouncer";

/// False, with the reason printed, where there is no PgBouncer; but an error where no test may be
/// skipped.
bool has_pgbouncer() {
  if (std::filesystem::exists(kPgBouncer)) return true;
  const char* ci = std::getenv("CI");
  BOOST_TEST((ci == nullptr || ci != std::string("true")), "PgBouncer is missing");
  BOOST_TEST_MESSAGE("skipped: there is no PgBouncer here; `tools/setup --test` installs it");
  return false;
}

/// A PgBouncer in front of one test's database.
class PgBouncer {
 public:
  /// `settings` are lines of its configuration.
  PgBouncer(const TestDatabase& database, const std::string& settings) : database_(database) {
    auto server = test_server();
    const std::string users = directory_.path() / "users";
    for (const std::string& user : {server["user"], std::string("writ_app")})
      std::ofstream(users, std::ios::app) << '"' << user << "\" \"\"\n";
    const std::string configuration = directory_.path() / "pgbouncer.ini";
    std::ofstream(configuration) << "[databases]\n"
                                 << database.name() << " = host=" << server["host"]
                                 << " port=" << server["port"] << "\n[pgbouncer]\nauth_type = trust"
                                 << "\nauth_file = " << users << "\nlisten_port = 5432"
                                 << "\nunix_socket_dir = " << directory_.path().string()
                                 << "\ndefault_pool_size = 40\n"
                                 << settings;
    const passwd* postgres = geteuid() == 0 ? getpwnam("postgres") : nullptr;
    if (postgres != nullptr)
      BOOST_REQUIRE(chown(directory_.path().c_str(), postgres->pw_uid, postgres->pw_gid) == 0);
    process_ = std::make_unique<Child>(
        ChildOptions{.arguments = {kPgBouncer, "-q", configuration}, .as_postgres = true});
    // Unlike one of our connections, this query leaves no mark in a session.
    BOOST_REQUIRE_MESSAGE(
        wait_until(
            [&] { return std::system(("pg_isready -q -d \"" + conninfo() + "\"").c_str()) == 0; }),
        process_->standard_error());
  }

  std::string conninfo(const std::string& user = test_server()["user"]) const {
    return database_.conninfo(
        {{"host", directory_.path().string()}, {"port", "5432"}, {"user", user}});
  }

 private:
  const TestDatabase& database_;
  TemporaryDirectory directory_;
  std::unique_ptr<Child> process_;
};

}  // namespace

BOOST_AUTO_TEST_SUITE(a_connection_pooler)

BOOST_AUTO_TEST_CASE(that_pools_by_session_may_stand_before_the_database) {
  if (!has_pgbouncer()) return;
  const TestDatabase database = TestDatabase::empty();
  const PgBouncer pgbouncer(database, "pool_mode = session\n");
  const std::vector<std::string> arguments = {"--database-url", pgbouncer.conninfo("writ_app"),
                                              "--migrate-url", pgbouncer.conninfo()};
  // The second one gets sessions that the first has used.
  for (long version = 1; version <= 2; ++version) {
    WritProcess writ(arguments);
    ApiClient client(writ.port());
    const Json key = key_json("a"), settings = queue_settings("q" + std::to_string(version));
    const HttpAnswer answer =
        version == 1 ? client.call("CreateSettings", create_json(key, settings))
                     : client.call("UpdateSettings", update_json(key, settings, version - 1));
    BOOST_TEST(answer.version() == version, answer.body);
    BOOST_TEST(writ.stop() == 0);
  }
  BOOST_TEST(broken_invariants(database.conninfo()) == std::vector<std::string>(),
             boost::test_tools::per_element());
}

BOOST_AUTO_TEST_CASE(that_shares_sessions_is_refused_before_anything_is_written) {
  if (!has_pgbouncer()) return;
  for (const char* settings : {"pool_mode = transaction\n", "pool_mode = statement\n",
                               "pool_mode = transaction\nserver_reset_query_always = 1\n"})
    BOOST_TEST_CONTEXT(settings) {
      const TestDatabase database = TestDatabase::empty();
      const PgBouncer pgbouncer(database, settings);
      const WritRun alone = run_writ({"serve", "--database-url", pgbouncer.conninfo()});
      BOOST_TEST(alone.status == 1);
      BOOST_TEST(alone.err.find("pool_mode = session") != std::string::npos, alone.err);
      BOOST_TEST(query_one(database.conninfo(), "SELECT to_regnamespace('writ')") == "NULL");

      const WritRun serving = run_writ({"serve", "--database-url", pgbouncer.conninfo("writ_app"),
                                        "--migrate-url", database.conninfo()});
      BOOST_TEST(serving.status == 1);
      BOOST_TEST(serving.err.find("pool_mode = session") != std::string::npos, serving.err);
    }
}

BOOST_AUTO_TEST_CASE(that_has_no_session_to_give_is_not_waited_for_without_end) {
  if (!has_pgbouncer()) return;
  const TestDatabase database = TestDatabase::empty();
  const PgBouncer pgbouncer(database, "pool_mode = session\ndefault_pool_size = 1\n");
  const std::string conninfo = with_session_settings(pgbouncer.conninfo());
  const Connection first(conninfo);
  BOOST_CHECK_THROW(Connection(conninfo, std::chrono::milliseconds(50)), ConnectionLost);
}

BOOST_AUTO_TEST_SUITE_END()

}  // namespace writ::test
