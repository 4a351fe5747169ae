#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "service/http/message.h"
#include "service/identity/address_range.h"
#include "service/identity/token_file.h"
#include "service/rpc/caller.h"

namespace writ {

/// How callers are identified.
struct IdentityOptions {
  std::filesystem::path token_file;
  /// The header in which an authenticating proxy names the caller; empty: no proxy.
  std::string actor_header;
  std::vector<AddressRange> trusted_proxies;  ///< Who is believed about that header.
  /// Found out once, before anybody is served: there was no trace of tokens. Otherwise a file that
  /// is missing is missed.
  bool without_tokens = false;

  /// Whether callers must identify themselves.
  bool has_authentication() const { return !without_tokens || !actor_header.empty(); }
};

/// Identifies the sender of a request. If there never were tokens and there is no proxy, everybody
/// is `anonymous` and may do everything. Once the token file or its lock has existed, or with a
/// proxy, only callers in the file are accepted, even if the file is deleted later. A new token
/// works at once; any other change of the file within a quarter of a second. While the file cannot
/// be read, everybody is refused. Thread-safe.
class Authenticator {
 public:
  /// `warn` is called once when the file becomes unusable and when authentication begins.
  Authenticator(IdentityOptions options, std::function<void(const std::string&)> warn);

  /// The caller: by one of our tokens (`writ_…`), sent as a bearer token or as the password of
  /// Basic authentication; else by the name that a trusted proxy sends. Other tokens are left to
  /// the proxy. Throws unauthenticated when there is no valid identity, permission_denied for a
  /// name without a role, unavailable while the file cannot be read.
  Caller identify(const HttpRequest& request) const { return recognise(request).caller; }

  struct Recognised {
    Caller caller;
    std::optional<Timestamp> expires;  ///< When that ends.
  };
  /// The same, and until when.
  Recognised recognise(const HttpRequest& request) const;

  /// Why all callers are refused now; "" when all is well.
  std::string trouble() const { return known()->error; }

  /// Whether all callers are accepted.
  bool anonymous() const { return is_anonymous(*known()); }

 private:
  using Clock = std::chrono::steady_clock;
  struct Known {
    std::vector<Token> tokens;
    std::string error;                              // why the file cannot be used
    std::pair<std::int64_t, std::int64_t> changed;  // seconds and nanoseconds
    std::uint64_t inode = 0;
    bool exists = false;
    bool without_tokens = false;  // there never was a trace of any
  };

  bool is_anonymous(const Known& known) const {
    return known.without_tokens && options_.actor_header.empty();
  }
  std::shared_ptr<const Known> known(bool look_now = false) const;
  std::shared_ptr<const Known> look(const Known* before) const;
  Recognised by_proxy(std::string_view name, const Known& known) const;

  const IdentityOptions options_;
  const std::function<void(const std::string&)> warn_;
  mutable std::mutex mutex_;
  mutable std::shared_ptr<const Known> known_;
  mutable Clock::time_point look_again_;
};

}  // namespace writ
