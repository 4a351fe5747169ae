#pragma once

#include <chrono>
#include <cstddef>
#include <string>
#include <vector>

#include "service/http/certificate.h"
#include "service/http/limits.h"
#include "service/http/listen_address.h"
#include "tools/operate/database_options.h"
#include "tools/operate/log_options.h"
#include "tools/serve/identity_options.h"
#include "tools/terminal/cli_fwd.h"

namespace writ {

/// `writ serve`.
struct ServeOptions {
  DatabaseOptions database = {};
  std::vector<ListenAddress> listen{{"127.0.0.1", 8080}};
  CertificateFiles certificate = {};  ///< Empty names: no TLS.
  bool allow_anonymous = false;
  CallerOptions callers = {};
  IdentityOptions identity = {};  ///< What `callers` come to, found out once, before the start.
  LogOptions log = {};
  bool public_log = false;    ///< Everybody may read the log at its static paths.
  bool accept_clock = false;  ///< Append although the database's clock leapt ahead.
  std::size_t read_connections = 8;
  std::size_t max_connections = 1024;
  std::size_t state_memory_bytes = 256 * 1024 * 1024;  ///< For the newest events, in memory.
  std::string read_from = "memory";                    ///< Or "table".
  std::size_t batch_limit = 256;                       ///< Commands in one transaction.
  std::size_t max_body_bytes = kDefaultBodyBytes;      ///< Of a request, decompressed.
  std::size_t body_memory_bytes = 256 * 1024 * 1024;   ///< For all requests' bodies together.
  std::vector<std::string> allowed_hosts;  ///< Names that the server goes by, without a port.
  /// Of web pages that may call, as browsers send them; "*" is every one.
  std::vector<std::string> allowed_origins;
  std::string definitions;         ///< The directory that declares types of resources; "": none.
  bool apply_definitions = false;  ///< Also changed ones.
  std::string definitions_reason;  ///< For the log.
  std::string limits;              ///< The file that limits resources; "": none.
  std::chrono::seconds check_pause{600};  ///< Between passes of the continuous check; 0: none.
  std::string log_level = "info";         ///< trace, debug, info, warn, error or off.
};

/// Adds the options of `writ serve`, except those that are checked together.
void add_serve_options(CLI::App& command, ServeOptions& options);

/// Checks that options fit together: returns why they do not, or "". Refuses to listen beyond this
/// machine without authentication.
std::string trouble_with(const ServeOptions& options);

}  // namespace writ
