#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "service/identity/authenticator.h"
#include "tools/terminal/cli_fwd.h"

namespace writ {

/// The options of `serve` about callers.
struct CallerOptions {
  std::filesystem::path token_file;  ///< Empty: `tokens.json` in the data directory.
  std::string actor_header;
  std::vector<std::string> trusted_proxies;
  bool require_reason = false;
  OidcOptions oidc = {};
};

void add_caller_options(CLI::App& command, CallerOptions& options);

/// The callers' options with the file's path filled in, and whether there are, or were, tokens.
IdentityOptions identity_options(const CallerOptions& options,
                                 const std::filesystem::path& data_directory);

/// Why the file of tokens cannot be used: it was named but does not exist, or it existed once. Else
/// "".
std::string token_file_trouble(const CallerOptions& options, const IdentityOptions& identity);

}  // namespace writ
