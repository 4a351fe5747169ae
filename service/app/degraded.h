#pragma once

#include <chrono>

#include "events/log/write/sequencer.h"
#include "service/rpc/router.h"

namespace writ {

/// Routes a request, and marks a response that may be out of date: the log has lost events, or
/// settings came from the cache during an outage. `stale_reads` is the limit for that; 0 for never.
void handle_degraded(const Router& router, const Sequencer& sequencer,
                     std::chrono::seconds stale_reads, const HttpRequest& request,
                     HttpResponse& response);

/// Rejects all callers, and ends their streams, once the database needs a newer server.
RouterOptions fenced(RouterOptions options, const Sequencer& sequencer);

}  // namespace writ
