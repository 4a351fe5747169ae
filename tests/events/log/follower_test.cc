#include "events/log/read/follower.h"

#include <boost/test/unit_test.hpp>
#include <future>

#include "tests/events/log/log_fixture.h"

namespace writ {

BOOST_FIXTURE_TEST_SUITE(follower_tests, LogFixture)

BOOST_AUTO_TEST_CASE(a_follower_hears_of_commits_by_notification_or_from_its_own_process) {
  for (const bool owned : {false, true}) BOOST_TEST_CONTEXT("owns the database: " << owned) {
      LogFollower follower(database.app());
      Connection listener(database.app());
      listener.listen("writ_log");
      SequencerOptions options = this->options();
      options.owns_database = owned;
      if (owned)
        options.committed = [&](const CommittedBatch& batch) { follower.publish(batch.head); };
      Sequencer sequencer(options, {counter_kind()});
      const Position before{events()};
      BOOST_REQUIRE(follower.wait_beyond({before.value - 1},
                                         LogFollower::Clock::time_point::max()) == before);
      // Earlier than its next regular query.
      auto news = std::async(std::launch::async, [&] {
        return follower.wait_beyond(before, LogFollower::Clock::now() + std::chrono::seconds(3));
      });
      accepted(submit(sequencer, counter_command({Add{"a", 1}})));
      BOOST_TEST(news.get().value == before.value + 1);
      BOOST_TEST(listener.wait_for_notification(std::chrono::milliseconds(100)) == !owned);
    }
}

BOOST_AUTO_TEST_SUITE_END()

}  // namespace writ
