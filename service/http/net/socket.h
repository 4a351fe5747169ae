#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <mutex>
#include <string_view>

#include "service/http/tls/tls_session.h"
#include "service/http/tls/transfer.h"

namespace writ {

using Deadline = std::chrono::steady_clock::time_point;

/// One connected TCP socket, read and written by one thread, plain or with TLS. Closes on
/// destruction.
class Socket {
 public:
  using Status = Transfer::Status;

  explicit Socket(int fd);
  ~Socket();
  Socket(const Socket&) = delete;
  Socket& operator=(const Socket&) = delete;

  /// Starts TLS. Returns when the handshake is done or has failed: kFailed also when it is late.
  /// Holds `turn` while it computes, but not while it waits for the client. After kPlainHttp the
  /// socket is plain again, for an answer that explains the error.
  /// `go_on` is asked before each step and four times a second; false fails the handshake.
  TlsSession::Handshake begin_tls(SSL_CTX& context, std::timed_mutex& turn, Deadline deadline,
                                  const std::function<bool(bool readable)>& go_on);
  bool speaks_tls() const { return tls_ != nullptr; }

  /// To poll for the `events` of a Transfer, together with other files.
  int fd() const { return fd_; }
  /// Receives what is there. After kOk there may be more, even when `fd` is not readable: poll only
  /// after kTimeout.
  Transfer receive_now(char* to, std::size_t size);
  /// Sends as much as possible at once. After kTimeout, the next bytes to send must begin with the
  /// same ones.
  Transfer send_now(std::string_view bytes);

  /// How long `receive_patiently` waits.
  void set_patience(std::chrono::milliseconds time);
  /// Waits for bytes; without TLS in a single system call.
  Transfer receive_patiently(char* to, std::size_t size);
  /// Waits for bytes until the deadline.
  Transfer receive(char* to, std::size_t size, Deadline deadline);
  /// Sends all of it before the deadline, or returns what stopped it. Before each wait for the
  /// client, `before_wait` gets the number of bytes sent since the last one.
  Status send(std::string_view bytes, Deadline deadline,
              const std::function<void(std::size_t sent)>& before_wait = {});
  /// Announces the end of the data, then drops what still arrives until the other end closes or the
  /// deadline passes. So the client can read the answer before a reset destroys it.
  void linger(Deadline deadline);
  /// Makes closing drop unsent data, instead of leaving it to the system to keep and to send.
  void reset_on_close();
  /// Whether the other end still holds its side open.
  bool peer_open() const;
  /// Lets the system notice within 15 seconds when the other end has disappeared.
  void watch_peer();

  /// Stops receiving, or both directions. Safe from other threads while the socket lives.
  void shut_reading();
  void shut_both();

 private:
  bool wait_for(short events, Deadline deadline) const;

  int fd_;
  std::unique_ptr<TlsSession> tls_;  // null without TLS
  std::chrono::milliseconds patience_{};
};

}  // namespace writ
