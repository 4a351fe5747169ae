#include "projections/settings/cache_warmer.h"

#include <chrono>
#include <exception>

namespace writ {
namespace {

constexpr std::size_t kMaxPendingStreams = 4096;
constexpr std::size_t kWarmBatch = 32;  // each stream may have a mebibyte
constexpr std::chrono::seconds kWarmTimeout{1};

}  // namespace

CacheWarmer::CacheWarmer(StateReader& reader)
    : reader_(reader), thread_([this](const std::stop_token& stop) { work(stop); }) {}

void CacheWarmer::warm(const std::vector<std::string>& streams) {
  const std::scoped_lock lock(mutex_);
  if (pending_.size() < kMaxPendingStreams) pending_.insert(streams.begin(), streams.end());
  wanted_.notify_one();
}

void CacheWarmer::work(const std::stop_token& stop) {
  std::unique_lock lock(mutex_);
  while (wanted_.wait(lock, stop, [this] { return !pending_.empty(); }) && !stop.stop_requested()) {
    std::vector<std::string> batch;
    while (!pending_.empty() && batch.size() < kWarmBatch)
      batch.push_back(std::move(pending_.extract(pending_.begin()).value()));
    lock.unlock();
    try {
      reader_.recall(batch, std::chrono::steady_clock::now() + kWarmTimeout);
    } catch (const std::exception&) {  // reads report an outage themselves
    }
    lock.lock();
  }
}

}  // namespace writ
