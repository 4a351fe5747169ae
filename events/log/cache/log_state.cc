#include "events/log/cache/log_state.h"

#include <algorithm>
#include <utility>

#include "events/log/log_events.h"

namespace writ {
namespace {

constexpr std::size_t kBytesPerStream = 300;  // for each entry, beside its texts

std::size_t weight_of(const NamedState& one) {
  const std::size_t weight = kBytesPerStream + one.stream.size();
  // A payload's capacity may be larger than its size.
  return one.latest ? weight + one.latest->actor.size() + one.latest->payload.capacity() : weight;
}

}  // namespace

/// Null when it is not known, or only that it has moved.
const Latest* LogState::known(const std::string& stream) {
  const Latest* const kept = streams_.find(stream);
  return kept != nullptr && *kept && (*kept)->payload.empty() ? nullptr : kept;
}

void LogState::keep(NamedState one) {
  if (one.stream == kLogStream) log_changed_ = true;
  const std::size_t weight = weight_of(one);
  streams_.keep(std::move(one.stream), std::move(one.latest), weight);
  ++generation_;
}

void LogState::clear() {
  streams_.clear();
  ++generation_;
}

std::optional<LogState::Found> LogState::find(const std::vector<std::string>& streams) {
  Found found;
  found.latest.reserve(streams.size());
  const std::scoped_lock lock(mutex_);
  found.head = head_.position;
  for (const std::string& stream : streams) {
    const Latest* const latest = known(stream);
    if (latest == nullptr) return std::nullopt;
    found.latest.push_back(*latest);
    found.being_written = found.being_written || std::ranges::binary_search(being_written_, stream);
  }
  if (!found.being_written) found.generation = generation_;
  return found;
}

std::vector<std::string> LogState::missing(const std::vector<std::string>& streams) {
  std::vector<std::string> missing;
  const std::scoped_lock lock(mutex_);
  for (const std::string& stream : streams)
    if (known(stream) == nullptr) missing.push_back(stream);
  return missing;
}

AppendPoint LogState::head() const {
  const std::scoped_lock lock(mutex_);
  return head_;
}

Position LogState::find_known(const std::vector<std::string>& streams,
                              std::vector<NamedState>& found) {
  const std::scoped_lock lock(mutex_);
  for (const std::string& stream : streams)
    if (const Latest* const latest = known(stream)) found.push_back({stream, *latest});
  return head_.position;
}

LogState::Question LogState::ask() const {
  const std::scoped_lock lock(mutex_);
  return {head_.position, head_.leaf, streams_.drops(), head_.epoch, head_.tree.bytes()};
}

void LogState::when_log_changes(std::function<void()> forget) {
  const std::scoped_lock lock(forgetting_);
  forget_ = std::move(forget);
}

void LogState::forget_if(bool log_changed) {
  if (!log_changed) return;
  const std::scoped_lock lock(forgetting_);
  forget_();
  forget_again_ = true;
}

void LogState::forget_the_rest() {
  const std::scoped_lock lock(forgetting_);
  if (std::exchange(forget_again_, false)) forget_();
}

AppendPoint LogState::served_head() const {
  const std::scoped_lock lock(mutex_);
  return put_back_ > 0 ? lost_head_ : head_;
}

void LogState::set_current_at(std::chrono::steady_clock::time_point time) {
  if (time > current_at()) current_at_ = time;  // a race can only make the cache seem older
}

void LogState::learn(const Question& question, StateAnswer answer) {
  std::unique_lock lock(mutex_);
  take_in(question, std::move(answer));
  set_current_at(question.time);
  const bool log_changed = std::exchange(log_changed_, false);
  lock.unlock();
  forget_if(log_changed);
}

void LogState::take_in(const Question& question, StateAnswer answer) {
  const Position head = answer.head.position;
  const bool put_back = question.after.value > 0 && answer.leaf != question.leaf;
  if (put_back && head_.position > lost_head_.position) lost_head_ = head_;
  if (put_back) ++put_back_;
  if (put_back || (head > head_.position && !answer.all_moved)) {
    clear();
    log_changed_ = true;
  }
  if (!put_back && answer.all_moved)
    for (NamedState& one : answer.moved)
      if (one.latest->position > head_.position) keep(std::move(one));
  if (put_back || head >= head_.position) head_ = std::move(answer.head);
  for (NamedState& one : answer.streams) {
    // Everything that moved since the question is in the cache, unless values were dropped
    // meanwhile.
    if (streams_.drops() != question.drops) return;
    const Latest* const kept = streams_.find(one.stream);
    if (kept == nullptr || (*kept && one.latest && (*kept)->position <= one.latest->position))
      keep(std::move(one));
  }
}

LogState::Writing::Writing(LogState& state, std::vector<std::string> streams) : state_(state) {
  std::ranges::sort(streams);
  const std::scoped_lock lock(state_.mutex_);
  state_.being_written_ = std::move(streams);
  ++state_.generation_;
}

LogState::Writing::~Writing() {
  const std::scoped_lock lock(state_.mutex_);
  state_.being_written_.clear();
}

void LogState::appended(Position before, AppendPoint after, std::vector<NamedState> newest) {
  std::unique_lock lock(mutex_);
  if (after.position <= head_.position) return;  // somebody has read them already
  if (before > head_.position) clear();
  for (NamedState& one : newest) keep(std::move(one));
  head_ = std::move(after);
  const bool log_changed = std::exchange(log_changed_, false);
  lock.unlock();
  forget_if(log_changed);
}

void LogState::set_in_doubt(bool in_doubt) {
  const std::scoped_lock lock(mutex_);
  in_doubt_ = in_doubt;
}

bool LogState::in_doubt() const {
  const std::scoped_lock lock(mutex_);
  return in_doubt_;
}

}  // namespace writ
