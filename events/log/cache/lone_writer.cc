#include "events/log/cache/lone_writer.h"

#include <poll.h>

namespace writ {
namespace {

constexpr char kAlone[] = "SELECT pg_try_advisory_lock(hashtext('writ.writers'), 0)";
constexpr char kShared[] = "SELECT pg_try_advisory_lock_shared(hashtext('writ.writers'), 0)";
constexpr std::chrono::milliseconds kBetweenTries{100};

}  // namespace

LoneWriter::~LoneWriter() = default;

int LoneWriter::hold() {
  const std::scoped_lock lock(mutex_);
  if (const int time = time_; time != 0 && held_since(time)) return time;
  time_ = 0;  // before the socket's number can be reused
  const auto now = std::chrono::steady_clock::now();
  if (now - tried_ < kBetweenTries) return 0;
  tried_ = now;
  try {
    if (!connection_ || !connection_->usable())
      connection_ = std::make_unique<Connection>(conninfo_);
    if (!connection_->exec(kAlone)[0][0].as<bool>()) return 0;
    socket_ = connection_->socket();
    time_ = ++times_;
  } catch (const std::exception&) {
    connection_.reset();  // whoever asked finds out by the next question
  }
  return time_;
}

bool LoneWriter::held_since(int time) const {
  // The server reports the end of a session before it releases the session's locks.
  pollfd socket{socket_, POLLIN, 0};
  return time != 0 && poll(&socket, 1, 0) == 0 && time_ == time;
}

bool share_lock_of_writers(Connection& connection) {
  return connection.exec(kShared)[0][0].as<bool>();
}

}  // namespace writ
