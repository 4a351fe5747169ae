#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "schema/json/value.h"

namespace writ {

inline constexpr std::size_t kMaxJwtBytes = 16 * 1024;

/// A JWT whose signature has not been checked.
struct Jwt {
  std::string_view text;
  std::string algorithm;  ///< RS256 or ES256.
  std::string key_id;     ///< May be empty.
  JsonValue claims;
};

/// Throws ConnectError (unauthenticated).
[[noreturn]] void reject_jwt(const std::string& why);

/// Rejects an oversized or malformed token, and every other algorithm.
Jwt parse_jwt(std::string_view text);

/// The signing keys of a JWKS (RFC 7517). Immutable.
class JwtKeys {
 public:
  /// Skips keys other than RSA of at least 2048 bits and P-256, and keys for other uses.
  explicit JwtKeys(const JsonValue& jwks);

  enum class Verdict { kValid, kUnknownKey, kBadSignature };
  Verdict verify(const Jwt& jwt) const;
  bool empty() const { return keys_.empty(); }

 private:
  struct Key;
  std::vector<std::shared_ptr<const Key>> keys_;
};

}  // namespace writ
