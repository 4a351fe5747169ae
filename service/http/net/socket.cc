#include "service/http/net/socket.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <utility>

namespace writ {
namespace {

using std::chrono::milliseconds;
using std::chrono::steady_clock;

// Without `flags` it waits as long as the socket's patience allows.
Transfer receive_plain(int fd, char* to, std::size_t size, int flags) {
  while (true) {
    const ssize_t n = recv(fd, to, size, flags);
    if (n > 0) return {Transfer::Status::kOk, static_cast<std::size_t>(n), 0};
    if (n == 0) return {};
    if (errno == EAGAIN || errno == EWOULDBLOCK) return {Transfer::Status::kTimeout, 0, POLLIN};
    if (errno != EINTR) return {};
  }
}

}  // namespace

Socket::Socket(int fd) : fd_(fd) {
  const int on = 1;
  setsockopt(fd_, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
}

Socket::~Socket() {
  if (tls_) tls_->say_goodbye();
  close(fd_);
}

TlsSession::Handshake Socket::begin_tls(SSL_CTX& context, std::timed_mutex& turn, Deadline deadline,
                                        const std::function<bool(bool)>& go_on) {
  using Handshake = TlsSession::Handshake;
  tls_ = std::make_unique<TlsSession>(context, fd_);
  Handshake handshake = Handshake::kWaits;
  short events = POLLIN;
  while (handshake == Handshake::kWaits) {
    const bool ready =
        wait_for(events, std::min(deadline, steady_clock::now() + milliseconds(250)));
    if (!go_on(ready) || steady_clock::now() >= deadline) return Handshake::kFailed;
    if (!ready) continue;
    const std::unique_lock lock(turn, deadline);
    if (!lock) return Handshake::kFailed;
    handshake = tls_->shake_hands(&events);
  }
  if (handshake == Handshake::kPlainHttp) tls_.reset();
  return handshake;
}

Transfer Socket::receive_now(char* to, std::size_t size) {
  if (tls_) return tls_->receive(to, size);
  return receive_plain(fd_, to, size, MSG_DONTWAIT);
}

Transfer Socket::send_now(std::string_view bytes) {
  if (tls_) return tls_->send(bytes);
  while (true) {
    const ssize_t n = ::send(fd_, bytes.data(), bytes.size(), MSG_DONTWAIT | MSG_NOSIGNAL);
    if (n >= 0) return {Status::kOk, static_cast<std::size_t>(n), 0};
    if (errno == EAGAIN || errno == EWOULDBLOCK) return {Status::kTimeout, 0, POLLOUT};
    if (errno != EINTR) return {};
  }
}

void Socket::set_patience(milliseconds time) {
  patience_ = time;
  timeval value{};
  value.tv_sec = static_cast<time_t>(time.count() / 1000);
  value.tv_usec = static_cast<suseconds_t>(time.count() % 1000 * 1000);
  setsockopt(fd_, SOL_SOCKET, SO_RCVTIMEO, &value, sizeof value);
}

Transfer Socket::receive_patiently(char* to, std::size_t size) {
  if (!tls_) return receive_plain(fd_, to, size, 0);
  const Deadline deadline = steady_clock::now() + patience_;
  const Transfer first = tls_->receive(to, size, true);
  return first.status == Status::kTimeout ? receive(to, size, deadline) : first;
}

Transfer Socket::receive(char* to, std::size_t size, Deadline deadline) {
  while (true) {
    const Transfer transfer = receive_now(to, size);
    if (transfer.status != Status::kTimeout || !wait_for(transfer.events, deadline))
      return transfer;
  }
}

Socket::Status Socket::send(std::string_view bytes, Deadline deadline,
                            const std::function<void(std::size_t)>& before_wait) {
  std::size_t sent = 0;
  while (!bytes.empty()) {
    const Transfer transfer = send_now(bytes);
    if (transfer.status == Status::kClosed) return transfer.status;
    bytes.remove_prefix(transfer.size);
    sent += transfer.size;
    if (transfer.status == Status::kOk) continue;
    if (before_wait) before_wait(std::exchange(sent, 0));
    if (!wait_for(transfer.events, deadline)) return transfer.status;
  }
  return Status::kOk;
}

void Socket::linger(Deadline deadline) {
  if (tls_) tls_->say_goodbye();
  tls_.reset();  // the remaining bytes are dropped without decoding
  shutdown(fd_, SHUT_WR);
  std::array<char, 16 * 1024> dropped{};
  // If the peer keeps sending, this loop never blocks, so it checks the clock each time.
  while (steady_clock::now() < deadline &&
         receive(dropped.data(), dropped.size(), deadline).status == Status::kOk) {
  }
}

void Socket::reset_on_close() {
  const struct linger at_once { 1, 0 };
  setsockopt(fd_, SOL_SOCKET, SO_LINGER, &at_once, sizeof at_once);
}

bool Socket::peer_open() const {
  pollfd entry{fd_, POLLRDHUP, 0};
  return poll(&entry, 1, 0) == 0;
}

void Socket::watch_peer() {
  const int on = 1;
  const int idle_seconds = 5;
  const int probe_seconds = 3;
  const int probes = 3;
  setsockopt(fd_, SOL_SOCKET, SO_KEEPALIVE, &on, sizeof on);
  setsockopt(fd_, IPPROTO_TCP, TCP_KEEPIDLE, &idle_seconds, sizeof idle_seconds);
  setsockopt(fd_, IPPROTO_TCP, TCP_KEEPINTVL, &probe_seconds, sizeof probe_seconds);
  setsockopt(fd_, IPPROTO_TCP, TCP_KEEPCNT, &probes, sizeof probes);
}

void Socket::shut_reading() { shutdown(fd_, SHUT_RD); }
void Socket::shut_both() { shutdown(fd_, SHUT_RDWR); }

bool Socket::wait_for(short events, Deadline deadline) const {
  while (true) {
    const auto left =
        std::chrono::duration_cast<milliseconds>(deadline - steady_clock::now()).count() + 1;
    if (left <= 0) return false;
    pollfd entry{fd_, events, 0};
    const int ready = poll(&entry, 1, static_cast<int>(std::min<long>(left, 60'000)));
    if (ready > 0) return true;
    if (ready < 0 && errno != EINTR) return false;
    if (ready == 0 && steady_clock::now() >= deadline) return false;
  }
}

}  // namespace writ
