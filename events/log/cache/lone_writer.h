#pragma once

#include <atomic>
#include <chrono>
#include <memory>
#include <mutex>
#include <string>

#include "events/database/connection.h"

namespace writ {

/// Makes sure that no other process writes the log while this one relies on its memory. It holds an
/// advisory lock; every writer that does not own the database must share that lock. The connection
/// does nothing else, so its end is noticed before another process can get the lock. Thread-safe.
class LoneWriter {
 public:
  /// `conninfo` includes the session settings. Connects when first asked.
  explicit LoneWriter(std::string conninfo) : conninfo_(std::move(conninfo)) {}
  ~LoneWriter();
  LoneWriter(const LoneWriter&) = delete;
  LoneWriter& operator=(const LoneWriter&) = delete;

  /// Takes the lock if it is free now. Returns a number for this period of holding it, or 0.
  int hold();

  /// Whether the lock has been held without a break since `hold` returned this number.
  bool held_since(int time) const;

 private:
  const std::string conninfo_;
  std::mutex mutex_;
  std::unique_ptr<Connection> connection_;
  std::chrono::steady_clock::time_point tried_{};
  std::atomic<int> socket_ = -1;
  std::atomic<int> time_ = 0;
  int times_ = 0;
};

/// Makes this connection share the lock while it lives. False while another process has it
/// exclusively.
bool share_lock_of_writers(Connection& connection);

}  // namespace writ
