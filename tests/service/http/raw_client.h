#pragma once

#include <openssl/types.h>

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace writ::test {

/// An answer as it was received.
struct RawAnswer {
  int status = 0;  ///< 0: the connection was closed, or nothing came in time.
  std::vector<std::pair<std::string, std::string>> headers;
  std::string body;  ///< Without chunk framing.

  /// The first header of this name, whatever its case; "" when absent.
  std::string header(std::string_view name) const;
};

/// A connection that sends exactly what it is told to, and waits at most a few seconds for
/// anything. It uses TLS when the tests do (`over_tls`), from its first byte.
class RawClient {
 public:
  /// `receive_buffer`: of the socket, in bytes; 0 leaves it to the system. `from`: the loopback
  /// address it comes from.
  explicit RawClient(std::uint16_t port, int receive_buffer = 0, const char* from = "127.0.0.1");
  ~RawClient();
  RawClient(const RawClient&) = delete;
  RawClient& operator=(const RawClient&) = delete;

  /// Starts TLS. `prepare` may change the options. False when the server refuses.
  bool begin_tls(const std::function<void(SSL&)>& prepare = {});
  /// Null before the handshake.
  SSL* tls() const { return tls_.get(); }
  /// Sends the next bytes without TLS, even when the tests use it.
  void begin_plain() { plain_ = true; }

  /// False when the server has closed the connection.
  bool send(std::string_view bytes);
  /// Reads one answer. `head_only`: the request was HEAD.
  RawAnswer receive(bool head_only = false);
  RawAnswer exchange(std::string_view bytes) {
    send(bytes);
    return receive();
  }
  /// Reads what is there until `count` bytes arrived, the server closes, or nothing comes in time.
  std::string receive_bytes(std::size_t count);
  /// Waits for bytes, or for the server to close; false when neither happens within `time`.
  bool hears_within(std::chrono::milliseconds time);
  /// Waits for the server to close; false when it does not within `time`, or sends something
  /// instead.
  bool closed_within(std::chrono::milliseconds time);
  void shut_writing();

 private:
  enum class Heard { kBytes, kEnd, kNothing };
  /// Waits for more in the buffer.
  Heard fill(std::chrono::milliseconds time);
  bool fill();
  std::string take_line();
  std::string take(std::size_t size);
  std::string take_chunks();

  int fd_;
  bool plain_;
  std::unique_ptr<SSL, void (*)(SSL*)> tls_;
  std::string buffer_;
};

/// A POST with a body, as a sane client would send it.
std::string post(std::string_view path, std::string_view content_type, std::string_view body,
                 std::string_view more_headers = "");
std::string get(std::string_view target, std::string_view more_headers = "");

}  // namespace writ::test
