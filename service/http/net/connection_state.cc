#include "service/http/net/connection_state.h"

#include <algorithm>
#include <cstdint>

namespace writ {
namespace {

using std::chrono::steady_clock;

// A client that transfers at least this many bytes a second is never late, however large its body
// or its answer.
constexpr std::int64_t kSlowestPace = 64 * 1024;

}  // namespace

ConnectionState::ConnectionState(const HttpServerOptions& options)
    : options_(options), since_(steady_clock::now().time_since_epoch().count()) {}

void ConnectionState::begin_wait(Phase phase) {
  since_.store(steady_clock::now().time_since_epoch().count());
  phase_.store(phase);
}

void ConnectionState::excuse(std::size_t bytes) {
  const auto excused =
      std::chrono::nanoseconds(1'000'000'000 / kSlowestPace * static_cast<std::int64_t>(bytes));
  since_.store(std::min(steady_clock::now(), waiting_since() + excused).time_since_epoch().count());
}

bool ConnectionState::late(Deadline now) const {
  switch (phase()) {
    case Phase::kIdle:
    case Phase::kBusy:
      return false;
    case Phase::kReadingHead:
    case Phase::kReadingBody:
    case Phase::kSending:
      break;
  }
  return waiting_since() + options_.late_time < now;
}

ConnectionState::Stake ConnectionState::stake(Deadline now) const {
  const bool waited_long = waiting_since() + options_.crowded_time <= now;
  switch (phase()) {
    case Phase::kIdle:
      return waited_long ? Stake::kNothing : Stake::kFirstWord;
    case Phase::kReadingHead:
    case Phase::kReadingBody:
      if (late(now)) return Stake::kNothing;
      return waited_long ? Stake::kHalfSaid : Stake::kAll;
    case Phase::kSending:
      return late(now) ? Stake::kAnswer : Stake::kAll;
    case Phase::kBusy:
      break;
  }
  return Stake::kAll;
}

}  // namespace writ
