#include <boost/test/unit_test.hpp>

#include "tests/events/log/counter_kind.h"
#include "tests/events/log/log_fixture.h"

namespace writ {
namespace {

/// Uses the stream `counter/a` without its payload, and appends nothing.
StreamKind glancing_kind() {
  StreamKind kind;
  kind.name = "glance";
  kind.load = [](const std::any&) { return std::vector<StreamName>{{"counter/a"}}; };
  kind.decide = [](const std::any&, Reader& reader) -> Decision {
    reader.latest({"counter/a"});
    return std::vector<NewEvent>{};
  };
  return kind;
}

Command glance() {
  Command command;
  command.kind = "glance";
  command.actor = "jo";
  return command;
}

}  // namespace

BOOST_FIXTURE_TEST_SUITE(two_domains, LogFixture)

BOOST_AUTO_TEST_CASE(a_decision_sees_the_payload_whatever_its_neighbours_loaded) {
  Sequencer sequencer(options(), {glancing_kind(), counter_kind()});
  accepted(submit(sequencer, counter_command({Add{"a", 5}})));
  accepted(submit(sequencer, counter_command({Add{"b", 5}})));
  Pile pile(*this, sequencer);
  pile.add(glance());  // taken at once, alone
  pile.add(glance());
  pile.add(counter_command({AddIfOther{"b", 1, "a", 5}}));
  pile.add(counter_command({Add{"a", 1}}));
  pile.add(glance());
  for (const CommandResult& result : pile.release()) accepted(result);
  BOOST_CHECK_EQUAL(total("a"), 6);
  BOOST_CHECK_EQUAL(total("b"), 6);
  check_log(*this);
}

BOOST_AUTO_TEST_SUITE_END()

}  // namespace writ
