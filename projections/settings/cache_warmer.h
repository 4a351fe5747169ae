#pragma once

#include <condition_variable>
#include <mutex>
#include <set>
#include <string>
#include <thread>
#include <vector>

#include "events/log/cache/state_reader.h"

namespace writ {

/// Loads streams from the log into the cache, in the background. Write decisions share that cache,
/// so projection rows must never enter it. Thread-safe.
class CacheWarmer {
 public:
  explicit CacheWarmer(StateReader& reader);

  /// Does not wait. Under overload it drops the request, which the next cache miss repeats.
  void warm(const std::vector<std::string>& streams);

 private:
  void work(const std::stop_token& stop);

  StateReader& reader_;
  std::mutex mutex_;
  std::condition_variable_any wanted_;
  std::set<std::string> pending_;  // guarded by mutex_
  std::jthread thread_;
};

}  // namespace writ
