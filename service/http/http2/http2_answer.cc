#include "service/http/http2/http2_answer.h"

#include <algorithm>
#include <chrono>
#include <cstring>

#include "service/http/message/format.h"
#include "service/http/net/exchange.h"

namespace writ {
namespace {

// How many bytes a streamed answer may be ahead of its client.
constexpr std::size_t kAhead = 64 * 1024;

}  // namespace

Http2Answer::Http2Answer(std::int32_t stream, const ConnectionEnvironment& environment,
                         const HttpRequest& request, ReadyStreams& ready)
    : stream_(stream), environment_(environment), request_(request), ready_(ready) {}

void Http2Answer::make() {
  HttpResponse response;
  const bool good = run_handler(environment_, request_, response);
  if (streaming_) {
    const std::lock_guard lock(mutex_);
    response_ = std::move(response);
    broken_ = broken_ || !good;
  } else {
    set(std::move(response));
  }
  ready_.add({stream_, true});
}

void Http2Answer::set(HttpResponse response) {
  if (response.trailers.empty() && response.status != 304)
    response.set_header("Content-Length", std::to_string(response.body.size()));
  set_head(response);
  const std::lock_guard lock(mutex_);
  if (request_.head.method != "HEAD") body_ = std::move(response.body);
  response_ = std::move(response);
}

void Http2Answer::set_head(HttpResponse& response) {
  add_own_headers(request_, response);
  if (!response.content_type.empty()) response.set_header("Content-Type", response.content_type);
  head_.reserve(response.headers.size() + 1);
  head_.emplace_back(":status", std::to_string(response.status));
  for (const auto& [name, value] : response.headers)
    append_one_line(value, &head_.emplace_back(name, "").second);
}

std::size_t Http2Answer::read(char* to, std::size_t size) {
  const std::lock_guard lock(mutex_);
  const std::size_t count = std::min(size, body_.size() - read_);
  std::memcpy(to, body_.data() + read_, count);
  read_ += count;
  if (read_ == body_.size()) {
    // Frees memory that only a large answer needed.
    if (body_.capacity() > 2 * kAhead) std::string().swap(body_);
    body_.clear();
    read_ = 0;
  }
  changed_.notify_one();
  return count;
}

std::size_t Http2Answer::unread() {
  const std::lock_guard lock(mutex_);
  return body_.size() - read_;
}

bool Http2Answer::broken() {
  const std::lock_guard lock(mutex_);
  return broken_;
}

void Http2Answer::drop() {
  const std::lock_guard lock(mutex_);
  std::string().swap(body_);
  read_ = 0;
  broken_ = true;
}

void Http2Answer::abandon() {
  const std::lock_guard lock(mutex_);
  abandoned_ = true;
  changed_.notify_one();
}

StreamWriter& Http2Answer::open(HttpResponse& head) {
  streaming_ = true;
  set_head(head);
  return *this;
}

bool Http2Answer::write(std::string_view bytes) {
  const auto deadline = std::chrono::steady_clock::now() + environment_.options.write_time;
  std::unique_lock lock(mutex_);
  do {
    const bool in_time = changed_.wait_until(
        lock, deadline, [this] { return abandoned_ || body_.size() - read_ < kAhead; });
    broken_ = broken_ || !in_time;
    if (broken_ || abandoned_) return false;
    const std::size_t count = std::min(bytes.size(), kAhead - (body_.size() - read_));
    body_.erase(0, std::exchange(read_, 0));
    body_.append(bytes.substr(0, count));
    bytes.remove_prefix(count);
    ready_.add({stream_, false});
  } while (!bytes.empty());
  return true;
}

bool Http2Answer::peer_open() {
  const std::lock_guard lock(mutex_);
  return !abandoned_;
}

}  // namespace writ
