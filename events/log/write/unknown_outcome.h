#pragma once

#include <chrono>
#include <string>

#include "events/log/write/batch.h"

namespace writ {

/// Begins a transaction that raises the fencing token. Once it commits, no abandoned write can. If
/// this session hangs while it holds the head's lock, it blocks others for at most 3 s.
inline constexpr char kNewEpoch[] =
    "SET idle_in_transaction_session_timeout = '3s'; BEGIN; UPDATE log_head SET epoch = epoch + 1";

/// Resolves an interrupted commit: true if it is durable and replicated, false if it never will be.
/// Throws OutcomeUnknown if the database or its standbys stay away.
bool was_committed(const Batch& batch, const std::string& conninfo,
                   std::chrono::milliseconds timeout);

}  // namespace writ
