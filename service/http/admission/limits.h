#pragma once

#include <cstddef>

namespace writ {

/// The default for `--max-body-bytes`: the largest body of a request, as sent and decompressed.
inline constexpr std::size_t kDefaultBodyBytes = 4 * 1024 * 1024;

/// The largest allowed sizes of a request's parts.
struct HttpLimits {
  std::size_t request_line_bytes = 8 * 1024;
  std::size_t head_bytes = 32 * 1024;
  std::size_t fields = 100;
  std::size_t body_bytes = kDefaultBodyBytes;
};

}  // namespace writ
