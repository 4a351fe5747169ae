#include "tests/service/http/raw_client.h"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <stdexcept>

#include "service/http/message/head.h"
#include "tests/service/http/test_certificate.h"

namespace writ::test {
namespace {

using std::chrono::milliseconds;
using std::chrono::steady_clock;

constexpr milliseconds kPatience{20'000};

}  // namespace

std::string RawAnswer::header(std::string_view name) const {
  for (const auto& [key, value] : headers) {
    if (equals_ignore_case(key, name)) return value;
  }
  return "";
}

RawClient::RawClient(std::uint16_t port, int receive_buffer, const char* from)
    : fd_(socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)),
      plain_(!over_tls()),
      tls_(nullptr, &SSL_free) {
  if (receive_buffer > 0) {  // before connecting, or the window is announced larger
    setsockopt(fd_, SOL_SOCKET, SO_RCVBUF, &receive_buffer, sizeof receive_buffer);
  }
  sockaddr_in here{};
  here.sin_family = AF_INET;
  inet_pton(AF_INET, from, &here.sin_addr);
  const int port_later = 1;  // by connect, which has more of them to choose from
  setsockopt(fd_, IPPROTO_IP, IP_BIND_ADDRESS_NO_PORT, &port_later, sizeof port_later);
  sockaddr_in there{};
  there.sin_family = AF_INET;
  there.sin_port = htons(port);
  there.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  if (bind(fd_, reinterpret_cast<sockaddr*>(&here), sizeof here) != 0 ||
      connect(fd_, reinterpret_cast<sockaddr*>(&there), sizeof there) != 0) {
    close(fd_);
    throw std::runtime_error("cannot connect to port " + std::to_string(port));
  }
}

RawClient::~RawClient() { close(fd_); }

bool RawClient::begin_tls(const std::function<void(SSL&)>& prepare) {
  const std::unique_ptr<SSL_CTX, void (*)(SSL_CTX*)> context(SSL_CTX_new(TLS_client_method()),
                                                             &SSL_CTX_free);
  // So that the client does not wait for a session ticket.
  SSL_CTX_clear_mode(context.get(), SSL_MODE_AUTO_RETRY);
  tls_.reset(SSL_new(context.get()));
  SSL_set_fd(tls_.get(), fd_);
  // If the system prefers a larger curve, a handshake takes ten times as long.
  SSL_set1_groups_list(tls_.get(), "X25519:P-256");
  if (prepare) prepare(*tls_);
  ERR_clear_error();
  return SSL_connect(tls_.get()) == 1;
}

bool RawClient::send(std::string_view bytes) {
  if (bytes.empty()) return true;
  if (!plain_ && !tls_ && !begin_tls()) return false;
  while (!bytes.empty()) {
    const ssize_t n = tls_ ? SSL_write(tls_.get(), bytes.data(), static_cast<int>(bytes.size()))
                           : ::send(fd_, bytes.data(), bytes.size(), MSG_NOSIGNAL);
    if (n <= 0) return false;
    bytes.remove_prefix(static_cast<std::size_t>(n));
  }
  return true;
}

RawAnswer RawClient::receive(bool head_only) {
  RawAnswer answer;
  std::string line = take_line();
  if (line.size() < 12 || line.substr(0, 9) != "HTTP/1.1 ") return answer;
  answer.status = std::stoi(line.substr(9, 3));
  while (!(line = take_line()).empty()) {
    const std::size_t colon = line.find(':');
    answer.headers.emplace_back(line.substr(0, colon),
                                trim_blanks(std::string_view(line).substr(colon + 1)));
  }
  if (answer.status == 100) return receive(head_only);
  if (head_only) return answer;
  if (answer.header("Transfer-Encoding") == "chunked") {
    answer.body = take_chunks();
  } else if (const std::string length = answer.header("Content-Length"); !length.empty()) {
    answer.body = take(std::stoul(length));
  }
  return answer;
}

std::string RawClient::receive_bytes(std::size_t count) { return take(count); }

bool RawClient::hears_within(milliseconds time) {
  return !buffer_.empty() || fill(time) != Heard::kNothing;
}

bool RawClient::closed_within(milliseconds time) {
  return buffer_.empty() && fill(time) == Heard::kEnd;
}

void RawClient::shut_writing() {
  if (tls_) SSL_shutdown(tls_.get());
  shutdown(fd_, SHUT_WR);
}

RawClient::Heard RawClient::fill(milliseconds time) {
  // The connection itself may stay open for a moment after that.
  if (tls_ && (SSL_get_shutdown(tls_.get()) & SSL_RECEIVED_SHUTDOWN) != 0) return Heard::kEnd;
  const auto deadline = steady_clock::now() + time;
  char bytes[16 * 1024];
  while (true) {
    const auto left = std::chrono::ceil<milliseconds>(deadline - steady_clock::now()).count();
    pollfd entry{fd_, POLLIN, 0};
    const bool has_some = tls_ && SSL_pending(tls_.get()) > 0;
    if (!has_some && poll(&entry, 1, static_cast<int>(std::max<long>(left, 0))) <= 0)
      return Heard::kNothing;
    ERR_clear_error();
    const ssize_t n =
        tls_ ? SSL_read(tls_.get(), bytes, sizeof bytes) : recv(fd_, bytes, sizeof bytes, 0);
    // SSL_want_read would also be true at the end of a connection that was closed too early.
    if (n <= 0 && tls_ && SSL_get_error(tls_.get(), static_cast<int>(n)) == SSL_ERROR_WANT_READ)
      continue;
    if (n <= 0) return Heard::kEnd;
    buffer_.append(bytes, static_cast<std::size_t>(n));
    return Heard::kBytes;
  }
}

bool RawClient::fill() { return fill(kPatience) == Heard::kBytes; }

std::string RawClient::take_line() {
  std::size_t end = 0;
  while ((end = buffer_.find("\r\n")) == std::string::npos) {
    if (!fill()) return "";
  }
  const std::string line = buffer_.substr(0, end);
  buffer_.erase(0, end + 2);
  return line;
}

std::string RawClient::take(std::size_t size) {
  while (buffer_.size() < size && fill()) {
  }
  const std::string bytes = buffer_.substr(0, size);
  buffer_.erase(0, bytes.size());
  return bytes;
}

std::string RawClient::take_chunks() {
  std::string body;
  while (true) {
    const std::string size = take_line();
    if (size.empty()) return body + "<cut off>";
    const std::size_t bytes = std::stoul(size, nullptr, 16);
    body += take(bytes);
    take_line();
    if (bytes == 0) return body;
  }
}

std::string post(std::string_view path, std::string_view content_type, std::string_view body,
                 std::string_view more_headers) {
  return "POST " + std::string(path) +
         " HTTP/1.1\r\nHost: localhost\r\nContent-Type: " + std::string(content_type) +
         "\r\nContent-Length: " + std::to_string(body.size()) + "\r\n" + std::string(more_headers) +
         "\r\n" + std::string(body);
}

std::string get(std::string_view target, std::string_view more_headers) {
  return "GET " + std::string(target) + " HTTP/1.1\r\nHost: localhost\r\n" +
         std::string(more_headers) + "\r\n";
}

}  // namespace writ::test
