#include "events/log/cache/lone_writer.h"

#include <boost/test/unit_test.hpp>

#include "tests/events/log/counter_kind.h"
#include "tests/events/log/log_fixture.h"
#include "tests/support/wait.h"

namespace writ {

BOOST_FIXTURE_TEST_SUITE(lone_writer_tests, LogFixture)

BOOST_AUTO_TEST_CASE(only_one_process_has_the_database_for_itself) {
  std::optional<LoneWriter> lone(database.app());
  const int time = lone->hold();
  BOOST_TEST(time != 0);
  BOOST_TEST(lone->held_since(time));
  BOOST_TEST(lone->hold() == time);
  BOOST_TEST(LoneWriter(database.app()).hold() == 0);
  Connection sharer(database.app());
  BOOST_TEST(!share_lock_of_writers(sharer));
  lone.reset();
  BOOST_TEST(wait_until([&] { return share_lock_of_writers(sharer); }));
}

BOOST_AUTO_TEST_CASE(nobody_has_a_database_for_himself_that_others_share) {
  auto one = std::make_unique<Connection>(database.app());
  auto other = std::make_unique<Connection>(database.app());
  BOOST_TEST(share_lock_of_writers(*one));
  BOOST_TEST(share_lock_of_writers(*other));
  LoneWriter lone(database.app());
  BOOST_TEST(lone.hold() == 0);
  BOOST_TEST(!lone.held_since(0));
  one.reset();
  BOOST_REQUIRE(wait_until([&] {
    return number(
               "SELECT count(*) FROM pg_locks WHERE locktype = 'advisory' AND database ="
               " (SELECT oid FROM pg_database WHERE datname = current_database())") == 1;
  }));
  BOOST_TEST(LoneWriter(database.app()).hold() == 0);
  other.reset();
  BOOST_TEST(wait_until([&] { return lone.hold() != 0; }));
}

BOOST_AUTO_TEST_CASE(the_end_of_the_session_ends_the_time_that_it_was_held) {
  LoneWriter lone(database.app());
  const int time = lone.hold();
  BOOST_REQUIRE(lone.held_since(time));
  BOOST_TEST(terminate_app_sessions() == 1);
  // Before another process gets the lock, the loss is known.
  BOOST_TEST(!lone.held_since(time));
  int again = 0;
  BOOST_TEST(wait_until([&] { return (again = lone.hold()) != 0; }));
  BOOST_TEST(again != time);
  BOOST_TEST(lone.held_since(again));
  BOOST_TEST(!lone.held_since(time));
}

BOOST_AUTO_TEST_CASE(a_database_that_is_away_is_not_held) {
  LoneWriter lone(with_session_settings(database.conninfo({{"host", "/nowhere"}})));
  BOOST_TEST(lone.hold() == 0);
  BOOST_TEST(!lone.held_since(0));
}

BOOST_AUTO_TEST_CASE(a_sequencer_does_not_start_on_a_database_that_another_process_owns) {
  SequencerOptions owns = options();
  owns.owns_database = true;
  {
    LoneWriter lone(database.app());
    BOOST_REQUIRE(lone.hold() != 0);
    Sequencer writer(owns, {counter_kind()});
    BOOST_CHECK_EXCEPTION(sequencer(), StartError, [](const StartError& e) {
      return std::string(e.what()).find("--database-url") != std::string::npos;
    });
    accepted(submit(writer, counter_command({Add{"a", 1}})));
  }
  BOOST_REQUIRE(wait_until([&] {
    return number(
               "SELECT count(*) FROM pg_stat_activity WHERE usename = 'writ_app'"
               " AND datname = current_database()") == 0;
  }));
  const auto shares = sequencer();
  accepted(submit(*shares, counter_command({Add{"a", 1}})));
  BOOST_TEST(LoneWriter(database.app()).hold() == 0);
}

BOOST_AUTO_TEST_CASE(a_running_sequencer_that_lost_its_share_writes_nothing_until_it_has_one) {
  const auto sequencer = this->sequencer();
  accepted(submit(*sequencer, counter_command({Add{"a", 1}})));
  terminate_app_sessions();
  std::optional<LoneWriter> lone(database.app());
  BOOST_REQUIRE(lone->hold() != 0);
  const auto result = submit(*sequencer, counter_command({Add{"a", 1}}));
  BOOST_CHECK_MESSAGE(is_error<StorageUnavailable>(result), error_text(result));
  BOOST_TEST(events() == 1);
  lone.reset();
  BOOST_TEST(wait_until([&] {
    return std::holds_alternative<Outcome>(submit(*sequencer, counter_command({Add{"a", 1}})));
  }));
  BOOST_TEST(total("a") == 2);
}

BOOST_AUTO_TEST_SUITE_END()

}  // namespace writ
