#pragma once

#include <string>
#include <vector>

#include "events/database/connection.h"
#include "events/log/stream_kind.h"
#include "events/types.h"

namespace writ {

/// Checks whether an append would work now, and changes nothing: this role may write the database,
/// and the disk has room. With `in_trouble` also whether the log's head can be locked. Returns the
/// database's clock. Throws as an append does. Needs `prepare_append` on the connection.
Timestamp try_to_write(Connection& connection, const std::vector<StreamKind>& kinds,
                       bool in_trouble);

/// Why no change can be recorded for now, by PostgreSQL's error code and in words for everybody; ""
/// for an error that may concern only one change.
std::string why_nothing_can_be_written(const std::string& sqlstate);

}  // namespace writ
