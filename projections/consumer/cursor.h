#pragma once

#include <string>

#include "events/database/connection.h"
#include "events/types.h"

namespace writ {

/// The last position that a consumer has finished with. A new consumer starts at the head. These
/// cursors are stored with the log, so a restore rewinds both together.
Position open_cursor(Connection& connection, const std::string& consumer);

/// Does not wait for the disk: after a crash of the database, the last events may be repeated.
void store_cursor(Connection& connection, const std::string& consumer, Position position);

}  // namespace writ
