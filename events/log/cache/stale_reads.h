#pragma once

#include <chrono>
#include <optional>

namespace writ {

/// The consistency level of one request. While this object lives, StateReader::read on its thread
/// falls back to the cache if the database is unavailable. Other reads stay linearizable.
class StaleReads {
 public:
  explicit StaleReads(std::chrono::seconds limit) : max_age(limit) { current_ = this; }
  ~StaleReads() { current_ = nullptr; }
  StaleReads(const StaleReads&) = delete;
  StaleReads& operator=(const StaleReads&) = delete;

  /// Null unless this thread's request allows them.
  static StaleReads* current() { return current_; }
  /// Whether this thread's request has read stale data, and so should not wait for the database.
  static bool happened() { return current_ != nullptr && current_->age.has_value(); }

  const std::chrono::seconds max_age;
  /// After a stale read: the time since the cache was last known to be current.
  std::optional<std::chrono::seconds> age;

 private:
  static inline thread_local StaleReads* current_ = nullptr;
};

}  // namespace writ
