#pragma once

#include "service/app/front.h"
#include "service/app/options.h"

namespace writ {

/// Everything between a ready database and the signal to stop: migrate, make the parts, serve,
/// wait, stop the parts in reverse order. Called with signals blocked, so that every new thread
/// inherits that.
void run_server(const ServerOptions& options, const ServerHost& host, Front& front);

}  // namespace writ
