#include "service/app/last_resort.h"

#include <cstdlib>

namespace writ {

void LastResort::arm(std::chrono::milliseconds time) {
  thread_ = std::thread([this, time] {
    std::unique_lock lock(mutex_);
    if (over_.wait_for(lock, time, [this] { return done_; })) return;
    log_.tell("the database does not answer; stopped without waiting for it");
    log_.flush();
    std::_Exit(EXIT_FAILURE);
  });
}

LastResort::~LastResort() {
  {
    const std::scoped_lock lock(mutex_);
    done_ = true;
  }
  over_.notify_all();
  if (thread_.joinable()) thread_.join();
}

}  // namespace writ
