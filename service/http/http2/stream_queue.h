#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <mutex>

namespace writ {

struct Http2Stream;

/// Complete requests of an HTTP/2 connection that no worker has begun. A few workers take one after
/// another, because waking a thread costs as much as a short request. If they are busy for long,
/// each waiting request gets a worker of its own.
class StreamQueue {
 public:
  using Clock = std::chrono::steady_clock;
  /// How long a request waits for the existing workers.
  static constexpr std::chrono::microseconds kPatience{200};

  // The connection's thread:

  void add(Http2Stream& stream);
  /// How many workers to start for the waiting requests.
  std::size_t wanted_workers();
  /// Call it before a worker is started; pass the result to `work`.
  std::uint64_t expect_worker();
  /// It could not be started.
  void expect_no_worker();
  /// Removes a request; false when a worker has begun it.
  bool take_back(const Http2Stream& stream);
  /// Takes the oldest; null when there is none.
  Http2Stream* take();
  bool empty() const;

  // A worker:

  /// Answers requests until there are no more.
  void work(std::uint64_t generation);

 private:
  mutable std::mutex mutex_;
  std::deque<Http2Stream*> streams_;
  Clock::time_point taken_{};  // when the last one was
  std::size_t workers_ = 0;    // of this generation
  std::size_t coming_ = 0;     // workers that have not begun yet
  std::uint64_t generation_ = 0;
};

}  // namespace writ
