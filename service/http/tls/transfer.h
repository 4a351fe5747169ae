#pragma once

#include <cstddef>

namespace writ {

/// The result of one attempt to receive or to send.
struct Transfer {
  enum class Status {
    kOk,       ///< `size` bytes moved: one at least.
    kClosed,   ///< Nothing will move any more.
    kTimeout,  ///< Nothing moved in time.
  };

  Status status = Status::kClosed;
  std::size_t size = 0;
  /// For kTimeout: what to poll the socket for before the next attempt.
  short events = 0;
};

}  // namespace writ
