#pragma once

#include <cstdint>

#include "events/database/connection.h"

namespace writ {

/// Says which past of the log a position belongs to. After a backup is restored, the same positions
/// are given to other events; so whoever resumes from a position also names its past. 0 until `writ
/// accept-log` begins a new one.
///
/// A past plus any position (less than `kPositionsOfPast`) is a unique number, larger than all
/// numbers of earlier pasts.
inline constexpr std::int64_t kPositionsOfPast = std::int64_t{1} << 39;
std::int64_t read_past(Connection& connection);

/// Begins a new past: one that the log never had before, whichever backup was restored.
void begin_past(Connection& connection);

}  // namespace writ
