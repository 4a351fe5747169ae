#pragma once

#include "service/oidc/options.h"
#include "tools/terminal/cli_fwd.h"

namespace writ {

/// Adds the `--oidc-…` options of `serve`.
void add_oidc_options(CLI::App& command, OidcOptions& options);

/// Why these options do not fit together; "" if they do.
std::string oidc_options_error(const OidcOptions& options);

}  // namespace writ
