#pragma once

#include <string>

#include "events/database/connection.h"
#include "events/proof/checkpoint.h"
#include "events/proof/tiles.h"

namespace writ {

/// Recomputes the tree's right edge from the tiles and the newest events. Returns what is wrong
/// with `head`, "" for nothing. Needs prepare_tile_queries.
std::string trouble_of_tree(Connection& connection, const TreeHead& head);

/// Tells an operator what to do when a checkpoint does not match; append it to the error.
inline constexpr char kWayOn[] =
    "; is this the right database? If it is, restore what is missing. Only if that is lost for "
    "good, accept the log as it is with `writ accept-log`";

/// Compares the log with a checkpoint signed earlier. Returns why it does not continue that one – a
/// restored backup, a rewritten past, another log – or "" when it does.
std::string trouble_with_checkpoint(Connection& connection, const TreeHead& head,
                                    const Checkpoint& last);

}  // namespace writ
