#pragma once

#include "service/app/options.h"
#include "tools/terminal/cli_fwd.h"

namespace writ {

/// Adds the options of the Flyte mirror and of webhooks to `writ serve`.
void add_consumer_options(CLI::App& command, ServerOptions& options);

}  // namespace writ
