#include "events/log/clock_check.h"

#include <algorithm>

namespace writ {

ClockCheck::Finding ClockCheck::check(Timestamp database, const Host& host) {
  if (!trusted_ || host.synchronized) trusted_ = host;
  Finding finding;
  finding.skew = database - host.clock;
  const bool apart = std::chrono::abs(finding.skew) > kSkewWorthALine;
  finding.worth_a_line = apart && !apart_;
  apart_ = apart;
  const Timestamp expected = trusted_->clock + (host.running - trusted_->running);
  if (const auto ahead = std::max(finding.skew, database - expected); ahead > kAheadRefused)
    finding.too_far_ahead = ahead;
  return finding;
}

}  // namespace writ
