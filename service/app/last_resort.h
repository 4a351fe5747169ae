#pragma once

#include <chrono>
#include <condition_variable>
#include <mutex>
#include <thread>

#include "service/app/operator_log.h"

namespace writ {

/// Ends the process when stopping takes too long, e.g. because a hanging database blocks a thread.
/// No acknowledged change is lost, because answers are sent after the commit.
class LastResort {
 public:
  explicit LastResort(OperatorLog& log) : log_(log) {}
  /// Stopping has finished in time.
  ~LastResort();
  LastResort(const LastResort&) = delete;
  LastResort& operator=(const LastResort&) = delete;

  /// Starts the countdown. When it ends, prints a line on standard error and ends the process with
  /// exit code 1. At most once.
  void arm(std::chrono::milliseconds time);

 private:
  OperatorLog& log_;
  std::mutex mutex_;
  std::condition_variable over_;
  bool done_ = false;
  std::thread thread_;
};

}  // namespace writ
