#pragma once

#include <chrono>
#include <optional>

#include "events/types.h"

namespace writ {

/// Compares the database's clock with the host's. Recorded times never decrease, so one wrong clock
/// would push every later event into the future. Both may be the same clock, set by hand; so this
/// also compares it with the time that passed since it was last known to be right.
class ClockCheck {
 public:
  /// The operator gets a line when the two clocks differ by more than this.
  static constexpr std::chrono::microseconds kSkewWorthALine = std::chrono::seconds(5);
  /// If the database's clock is ahead by more than this, its time must not be recorded.
  static constexpr std::chrono::microseconds kAheadRefused = std::chrono::hours(1);

  struct Finding {
    std::chrono::microseconds skew{0};  ///< Database's clock minus the host's.
    bool worth_a_line = false;          ///< They differ, and did not when last checked.
    std::optional<std::chrono::microseconds>
        too_far_ahead;  ///< By how much; empty when it may be recorded.
  };

  struct Host {
    Timestamp clock;
    std::chrono::microseconds running;  ///< Time since boot, which nobody can set.
    bool synchronized = false;          ///< With a time server, since `clock` was last set by hand.
  };
  Finding check(Timestamp database, const Host& host);

 private:
  std::optional<Host> trusted_;  ///< As first seen, or when last synchronized.
  bool apart_ = false;
};

/// Time since the machine booted, including time asleep.
std::chrono::microseconds running_time();
ClockCheck::Host host_clock();

}  // namespace writ
