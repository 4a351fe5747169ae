#pragma once

#include <string>
#include <vector>

#include "events/database/connection.h"
#include "events/log/stream_kind.h"
#include "events/types.h"

namespace writ {

/// Causes that /readyz names.
inline constexpr char kWalDiskFull[] = "the database's WAL disk is full";
inline constexpr char kNoStandby[] = "no synchronous standby confirms the latest commit";

/// Checks whether an append would work now, and changes nothing: this role may write the database,
/// and the disk has room. With `in_trouble` also whether the log's head can be locked. Returns the
/// database's clock. Throws as an append does.
Timestamp try_to_write(Connection& connection, const std::vector<StreamKind>& kinds,
                       bool in_trouble);

/// Why no change can be recorded for now, by PostgreSQL's error code and in words for everybody; ""
/// for an error that may concern only one change.
std::string why_nothing_can_be_written(const std::string& sqlstate);

/// PostgreSQL panics when it cannot extend its WAL; only the message survives the lost connection.
bool says_wal_is_full(const ConnectionLost& error);

}  // namespace writ
