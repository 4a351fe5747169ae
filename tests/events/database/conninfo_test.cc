#include "events/database/conninfo.h"

#include <boost/test/unit_test.hpp>

#include "events/database/connection.h"
#include "tests/support/test_database.h"

namespace writ {

BOOST_AUTO_TEST_SUITE(failover_connection_tests)

BOOST_AUTO_TEST_CASE(the_last_primary_is_tried_first) {
  const auto preferring = [](const char* conninfo, const char* host, const char* port) {
    ConnectionOptions options = parse_conninfo(conninfo);
    prefer_host(options, host, port);
    return format_conninfo(options);
  };
  BOOST_TEST(preferring("postgresql://a:1,b:2,c:3", "b", "2") == "host='b,c,a' port='2,3,1'");
  BOOST_TEST(preferring("host=a,a port=1,2", "a", "2") == "host='a,a' port='2,1'");
  BOOST_TEST(preferring("host=a,b port=1", "b", "1") == "host='b,a' port='1'");
  BOOST_TEST(preferring("postgresql://a,b", "b", "") == "host='b,a' port=','");
  BOOST_TEST(preferring("postgresql://a,b", "b", "5432") == "host='b,a' port=','");
  BOOST_TEST(preferring("host=a,b hostaddr=::1,::2", "b", "5432") ==
             "host='b,a' hostaddr='::2,::1'");
  BOOST_TEST(preferring("host=a,b", "c", "5432") == "host='a,b'");
}

BOOST_AUTO_TEST_CASE(several_hosts_mean_the_primary_unless_the_operator_says_otherwise) {
  const auto target = [](const char* conninfo) {
    return parse_conninfo(with_session_settings(conninfo))["target_session_attrs"];
  };
  BOOST_TEST(target("host=a") == "");
  BOOST_TEST(target("host=a,b") == "primary");
  BOOST_TEST(target("host=a,b target_session_attrs=any") == "any");
}

BOOST_AUTO_TEST_CASE(remote_apply_is_kept_and_weaker_levels_are_raised) {
  const TestDatabase database = TestDatabase::empty();
  for (const std::string level : {"remote_apply", "remote_write", "local"}) {
    Connection connection(database.conninfo({{"options", "-c synchronous_commit=" + level}}));
    BOOST_TEST(connection.exec("SHOW synchronous_commit")[0][0].as<std::string>() ==
               (level == "remote_apply" ? level : "on"));
  }
}

BOOST_AUTO_TEST_CASE(a_call_ends_at_its_deadline_without_help_from_the_database) {
  const TestDatabase database = TestDatabase::empty();
  Connection connection(database.owner());
  connection.set_timeout(std::chrono::milliseconds(500));
  BOOST_CHECK_THROW(connection.exec("SET statement_timeout = 0; SELECT pg_sleep(60)"),
                    ConnectionLost);
}

BOOST_AUTO_TEST_SUITE_END()

}  // namespace writ
