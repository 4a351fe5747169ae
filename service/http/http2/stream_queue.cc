#include "service/http/http2/stream_queue.h"

#include <algorithm>

#include "service/http/http2/http2_stream.h"

namespace writ {
namespace {

constexpr std::size_t kUsualWorkers = 2;

}  // namespace

void StreamQueue::add(Http2Stream& stream) {
  const std::lock_guard lock(mutex_);
  streams_.push_back(&stream);
}

std::size_t StreamQueue::wanted_workers() {
  const std::lock_guard lock(mutex_);
  if (!streams_.empty() && coming_ == 0 && workers_ > 0 && Clock::now() - taken_ >= kPatience) {
    // The existing workers will be busy for long.
    ++generation_;
    workers_ = 0;
    return streams_.size();
  }
  const std::size_t usual = std::min(streams_.size(), kUsualWorkers);
  return usual - std::min(workers_, usual);
}

std::uint64_t StreamQueue::expect_worker() {
  const std::lock_guard lock(mutex_);
  ++workers_;
  ++coming_;
  return generation_;
}

void StreamQueue::expect_no_worker() {
  const std::lock_guard lock(mutex_);
  --workers_;
  --coming_;
}

bool StreamQueue::take_back(const Http2Stream& stream) {
  const std::lock_guard lock(mutex_);
  return std::erase(streams_, &stream) > 0;
}

Http2Stream* StreamQueue::take() {
  const std::lock_guard lock(mutex_);
  if (streams_.empty()) return nullptr;
  Http2Stream* const stream = streams_.front();
  streams_.pop_front();
  taken_ = Clock::now();
  return stream;
}

bool StreamQueue::empty() const {
  const std::lock_guard lock(mutex_);
  return streams_.empty();
}

void StreamQueue::work(std::uint64_t generation) {
  {
    const std::lock_guard lock(mutex_);
    --coming_;
    taken_ = Clock::now();  // it takes one next
  }
  while (Http2Stream* const stream = take()) stream->answer.make();
  const std::lock_guard lock(mutex_);
  if (generation == generation_) --workers_;
}

}  // namespace writ
