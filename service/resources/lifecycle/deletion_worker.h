#pragma once

#include <chrono>
#include <condition_variable>
#include <functional>
#include <mutex>
#include <string>
#include <thread>

#include "events/database/connection_pool.h"
#include "service/resources/write/service.h"

namespace writ {

/// Finishes deletions that need more than one write: the object owns more than one write can
/// delete, or something it owns had to stay. Runs when this process has begun such a deletion, at
/// the start, and from time to time, since another process may have stopped half-way.
class DeletionWorker {
 public:
  /// `warn` gets one line when it cannot continue for an unexpected reason.
  DeletionWorker(ResourceService& service, ConnectionPool& pool,
                 std::function<void(const std::string&)> warn);
  ~DeletionWorker();
  DeletionWorker(const DeletionWorker&) = delete;
  DeletionWorker& operator=(const DeletionWorker&) = delete;

 private:
  void work();
  bool wait(std::chrono::nanoseconds timeout);

  ResourceService& service_;
  ConnectionPool& pool_;
  const std::function<void(const std::string&)> warn_;
  std::mutex mutex_;
  std::condition_variable moved_;
  bool wanted_ = true, stopping_ = false;
  std::thread thread_;
};

}  // namespace writ
