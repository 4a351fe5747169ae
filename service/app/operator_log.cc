#include "service/app/operator_log.h"

#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <condition_variable>
#include <mutex>
#include <thread>
#include <utility>

namespace writ {
namespace {

constexpr std::size_t kMostWaiting = 1024 * 1024;  // bytes
constexpr std::chrono::milliseconds kGather{5};    // waking a thread for each line costs more
constexpr std::chrono::seconds kFlushTimeout{1};

/// Returns how many lines could not be written.
std::uint64_t write_out(std::string_view text) {
  while (!text.empty()) {
    const ssize_t count = ::write(STDERR_FILENO, text.data(), text.size());
    if (count >= 0) {
      text.remove_prefix(static_cast<std::size_t>(count));
      // another process that shares standard error made it non-blocking
    } else if (errno == EAGAIN) {
      pollfd poll_for{STDERR_FILENO, POLLOUT, 0};
      poll(&poll_for, 1, -1);
    } else if (errno != EINTR) {
      break;
    }
  }
  return static_cast<std::uint64_t>(std::count(text.begin(), text.end(), '\n'));
}

}  // namespace

struct OperatorLog::State {
  std::mutex mutex;
  std::condition_variable changed;
  std::string waiting;  // whole lines
  bool writing = false;
  bool ending = false;
  std::uint64_t dropped = 0;
  std::uint64_t told = 0;  // of those dropped
};

OperatorLog::OperatorLog() : state_(std::make_shared<State>()) {
  std::thread([state = state_] { work(*state); }).detach();
}

OperatorLog::~OperatorLog() {
  flush();
  const std::scoped_lock lock(state_->mutex);
  state_->ending = true;
  state_->changed.notify_all();
}

void OperatorLog::write(std::string_view line) {
  const std::scoped_lock lock(state_->mutex);
  std::string& waiting = state_->waiting;
  if (waiting.size() + line.size() > kMostWaiting) {
    ++state_->dropped;
    return;
  }
  if (waiting.empty()) state_->changed.notify_all();
  if (const auto lost = state_->dropped - std::exchange(state_->told, state_->dropped); lost > 0)
    waiting += "writ: warning: " + std::to_string(lost) +
               " lines are missing here: standard error was not read in time\n";
  waiting.append(line).push_back('\n');
}

void OperatorLog::flush() {
  std::unique_lock lock(state_->mutex);
  state_->changed.wait_for(lock, kFlushTimeout,
                           [this] { return state_->waiting.empty() && !state_->writing; });
}

std::uint64_t OperatorLog::dropped() const {
  const std::scoped_lock lock(state_->mutex);
  return state_->dropped;
}

void OperatorLog::work(State& state) {
  std::unique_lock lock(state.mutex);
  for (;;) {
    state.changed.wait(lock, [&] { return state.ending || !state.waiting.empty(); });
    if (state.waiting.empty()) return;
    state.changed.wait_for(lock, kGather, [&] { return state.ending; });
    const std::string text = std::exchange(state.waiting, {});
    state.writing = true;
    lock.unlock();
    const std::uint64_t lost = write_out(text);
    lock.lock();
    state.writing = false;
    state.dropped += lost;
    state.changed.notify_all();
  }
}

}  // namespace writ
