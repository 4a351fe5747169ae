#include "service/resources/lifecycle/deletion_worker.h"

#include <algorithm>
#include <set>
#include <utility>

#include "projections/resources/control.h"
#include "projections/resources/expiring.h"
#include "service/resources/lifecycle/deletion_pass.h"

namespace writ {
namespace {

constexpr std::chrono::seconds kLookAnyway{60};
constexpr std::chrono::seconds kDeletionTimeout{30};
// Any process may remove the last dependent of a foreground deletion, so those are polled, with a
// tenth of the worker's time at most.
constexpr std::chrono::seconds kForegroundPoll{1};
constexpr int kPausePerWork = 10;
constexpr std::size_t kMaxLoggedFailures = 1000;  // at a time

}  // namespace

DeletionWorker::DeletionWorker(ResourceService& service, ConnectionPool& pool,
                               std::function<void(const std::string&)> warn)
    : service_(service), pool_(pool), warn_(std::move(warn)) {
  service_.when_deletion_is_unfinished([this] {
    {
      const std::lock_guard lock(mutex_);
      wanted_ = true;
    }
    moved_.notify_all();
  });
  thread_ = std::thread([this] { work(); });
}

DeletionWorker::~DeletionWorker() {
  service_.when_deletion_is_unfinished([] {});
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
  }
  moved_.notify_all();
  thread_.join();
}

/// False when it must stop.
bool DeletionWorker::wait(std::chrono::nanoseconds timeout) {
  std::unique_lock lock(mutex_);
  moved_.wait_for(lock, timeout, [this] { return wanted_ || stopping_; });
  wanted_ = false;
  return !stopping_;
}

void DeletionWorker::work() {
  const auto is_stopping = [this] {
    const std::lock_guard lock(mutex_);
    return stopping_;
  };
  std::set<std::string> logged;  // a failure is logged once while it lasts
  for (std::chrono::nanoseconds pause = kLookAnyway; wait(pause);) {
    std::set<std::string> failures;
    const auto fail = [&](const std::string& why) {
      if (failures.size() < kMaxLoggedFailures && failures.insert(why).second &&
          !logged.contains(why))
        warn_("objects whose owner was deleted cannot be deleted now: " + why);
    };
    pause = kLookAnyway;
    try {
      auto begun = std::chrono::steady_clock::now();
      // A change may satisfy a rule that has refused before.
      while (run_deletion_pass(service_, pool_, is_stopping, fail))
        begun = std::chrono::steady_clock::now();
      const bool must_poll = pool_.read(std::chrono::steady_clock::now() + kDeletionTimeout,
                                        [](Connection& connection) {
                                          sweep_control(connection);
                                          sweep_expired(connection);
                                          return has_foreground_deletions(connection);
                                        });
      if (must_poll)
        pause = std::clamp<std::chrono::nanoseconds>(
            kPausePerWork * (std::chrono::steady_clock::now() - begun), kForegroundPoll,
            kLookAnyway);
    } catch (const std::exception& e) {  // to be tried again
      fail(e.what());
    }
    logged = std::move(failures);
  }
}

}  // namespace writ
