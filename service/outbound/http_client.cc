#include "service/outbound/http_client.h"

#include <fcntl.h>
#include <httplib.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <cerrno>
#include <charconv>
#include <condition_variable>
#include <fstream>
#include <functional>
#include <memory>
#include <mutex>
#include <string_view>
#include <thread>

namespace writ {
namespace {

using Clock = std::chrono::steady_clock;

constexpr std::size_t kMaxStatusLineBytes = 256;  // the regex that reads it recurses per byte
constexpr std::size_t kMaxResponseLineBytes = 8 << 10;
constexpr std::size_t kMaxResponseHeadBytes = 64 << 10;

/// Shuts the socket down at the deadline or on request. cpp-httplib's timeouts apply to each read,
/// so a peer that trickles bytes never trips them, and its `stop` waits for a handshake.
class SocketWatchdog {
 public:
  SocketWatchdog(Clock::time_point deadline, const std::stop_token& stop)
      : thread_([this, deadline, stop] { run(deadline, stop); }) {}
  ~SocketWatchdog() {
    {
      const std::scoped_lock lock(mutex_);
      done_ = true;
    }
    changed_.notify_all();
    thread_.join();
    if (socket_ >= 0) ::close(socket_);
  }
  SocketWatchdog(const SocketWatchdog&) = delete;
  SocketWatchdog& operator=(const SocketWatchdog&) = delete;

  /// Keeps a duplicate, because the library may close its descriptor at any time.
  void watch(int socket) {
    const std::scoped_lock lock(mutex_);
    if (socket_ >= 0) ::close(socket_);
    socket_ = ::fcntl(socket, F_DUPFD_CLOEXEC, 0);
  }

 private:
  void run(Clock::time_point deadline, const std::stop_token& stop) {
    std::unique_lock lock(mutex_);
    changed_.wait_until(lock, stop, deadline, [this] { return done_; });
    while (!done_) {  // the library goes on to the host's next address
      if (socket_ >= 0) ::shutdown(socket_, SHUT_RDWR);
      changed_.wait_for(lock, std::chrono::milliseconds(10));
    }
  }

  std::mutex mutex_;
  std::condition_variable_any changed_;
  int socket_ = -1;
  bool done_ = false;
  std::thread thread_;
};

/// Bounds what is not body: the status line, headers and chunk sizes. cpp-httplib buffers them
/// without limit, and its regex overflows the stack on a long status line. Reads and writes block
/// until the watchdog ends them.
class BoundedStream : public httplib::Stream {
 public:
  void attach(int socket, SSL* tls) {
    socket_ = socket;
    tls_ = tls;
  }
  void note_body() { head_bytes_ = 0; }
  bool exceeded() const {
    return line_.size() >
               (line_.starts_with("HTTP/") ? kMaxStatusLineBytes : kMaxResponseLineBytes) ||
           head_bytes_ > kMaxResponseHeadBytes;
  }

  ssize_t read(char* data, std::size_t size) override {
    if (unread_.empty()) {
      const ssize_t count = retry_interrupted([&]() -> ssize_t {
        return tls_ != nullptr ? SSL_read(tls_, buffer_.data(), static_cast<int>(buffer_.size()))
                               : ::recv(socket_, buffer_.data(), buffer_.size(), 0);
      });
      if (count <= 0) return count;
      unread_ = {buffer_.data(), static_cast<std::size_t>(count)};
    }
    const std::size_t count = unread_.copy(data, size);
    unread_.remove_prefix(count);
    if (size == 1) {  // the library reads lines byte by byte
      ++head_bytes_;
      line_ += *data;
      if (*data == '\n') line_.clear();
    }
    return exceeded() ? -1 : static_cast<ssize_t>(count);
  }

  ssize_t write(const char* data, std::size_t size) override {
    const ssize_t count = retry_interrupted([&]() -> ssize_t {
      return tls_ != nullptr ? SSL_write(tls_, data, static_cast<int>(size))
                             : ::send(socket_, data, size, MSG_NOSIGNAL);
    });
    return count > 0 ? count : -1;
  }

  bool is_readable() const override { return true; }
  bool is_writable() const override { return true; }
  void get_remote_ip_and_port(std::string&, int&) const override {}
  void get_local_ip_and_port(std::string&, int&) const override {}
  int socket() const override { return socket_; }

 private:
  static ssize_t retry_interrupted(const std::function<ssize_t()>& transfer) {
    for (;;) {
      errno = 0;
      if (const ssize_t count = transfer(); count >= 0 || errno != EINTR) return count;
    }
  }

  int socket_ = -1;
  SSL* tls_ = nullptr;
  std::array<char, 4096> buffer_{};
  std::string_view unread_;
  std::string line_;
  std::size_t head_bytes_ = 0;
};

/// Does the TLS handshake itself, because httplib::SSLClient cannot be given another stream.
class BoundedClient : public httplib::ClientImpl {
 public:
  BoundedClient(const OutboundUrl& url, const std::string& ca_file, BoundedStream& stream)
      : ClientImpl(url.host, url.port), stream_(stream) {
    if (!url.tls) return;
    const std::unique_ptr<SSL_CTX, void (*)(SSL_CTX*)> context(SSL_CTX_new(TLS_client_method()),
                                                               &SSL_CTX_free);
    if (context && expect_tls_peer(*context, url.host) &&
        (ca_file.empty() ? SSL_CTX_set_default_verify_paths(context.get())
                         : SSL_CTX_load_verify_file(context.get(), ca_file.c_str())) == 1)
      tls_.reset(SSL_new(context.get()));
    ERR_clear_error();
    if (!tls_) throw OutboundError(url.origin + ": cannot set up TLS; check the CA file");
    SSL_set_verify(tls_.get(), SSL_VERIFY_PEER, nullptr);
    // SNI, for a name but not for an address.
    if (char* const name = X509_VERIFY_PARAM_get0_host(SSL_CTX_get0_param(context.get()), 0))
      SSL_ctrl(tls_.get(), SSL_CTRL_SET_TLSEXT_HOSTNAME, TLSEXT_NAMETYPE_host_name, name);
  }

  std::string describe_failure(httplib::Error error) const {
    if (error == httplib::Error::Connection) return "cannot connect";
    if (!handshake_failed_)
      return "the connection ended without a complete response (" + httplib::to_string(error) + ")";
    const long result = SSL_get_verify_result(tls_.get());
    if (result == X509_V_OK) return "the TLS handshake failed";
    return std::string("the certificate is not trusted: ") + X509_verify_cert_error_string(result);
  }

 private:
  bool process_socket(const Socket& socket,
                      std::function<bool(httplib::Stream&)> exchange) override {
    handshake_failed_ =
        tls_ && (SSL_set_fd(tls_.get(), socket.sock) != 1 || SSL_connect(tls_.get()) != 1);
    stream_.attach(socket.sock, tls_.get());
    const bool done = !handshake_failed_ && exchange(stream_);
    ERR_clear_error();  // or this thread's incoming TLS session would take an error for its own
    return done;
  }

  BoundedStream& stream_;
  std::unique_ptr<SSL, void (*)(SSL*)> tls_{nullptr, &SSL_free};
  bool handshake_failed_ = false;
};

}  // namespace

OutboundUrl check_url(const std::string& url) {
  OutboundUrl parts;
  parts.tls = url.starts_with("https://");
  if (!parts.tls && !url.starts_with("http://"))
    throw std::invalid_argument("the URL must begin with https:// or http://");
  if (std::ranges::any_of(url, [](unsigned char c) { return c <= ' ' || c >= 0x7f || c == '#'; }))
    throw std::invalid_argument("the URL must be ASCII without spaces or '#'; percent-encode them");
  const std::size_t begin = url.find("//") + 2;
  const std::size_t end = std::min(url.find_first_of("/?", begin), url.size());
  parts.origin = url.substr(0, end);
  parts.target = url.substr(end);
  if (!parts.target.starts_with('/')) parts.target.insert(parts.target.begin(), '/');
  parts.host = url.substr(begin, end - begin);
  if (parts.host.find('@') != std::string::npos)
    throw std::invalid_argument("the URL must not contain a user name or password");
  parts.port = parts.tls ? 443 : 80;
  if (const std::size_t colon = parts.host.rfind(':');
      colon != std::string::npos && !parts.host.ends_with(']')) {
    const char* const last = parts.host.data() + parts.host.size();
    const auto read = std::from_chars(parts.host.data() + colon + 1, last, parts.port);
    if (read.ec != std::errc() || read.ptr != last || parts.port < 1 || parts.port > 65535)
      throw std::invalid_argument("the URL's port must be a number from 1 to 65535");
    parts.host.resize(colon);
  }
  const bool bracketed = parts.host.starts_with('[') && parts.host.ends_with(']');
  if (bracketed) parts.host = parts.host.substr(1, parts.host.size() - 2);
  if (parts.host.empty() ||
      parts.host.find_first_of(bracketed ? "[]\\" : "[]\\:") != std::string::npos)
    throw std::invalid_argument("the URL must name a host");
  return parts;
}

void check_ca_file(const std::string& path) {
  if (!std::ifstream(path).good()) throw std::invalid_argument("cannot read " + path);
  const std::unique_ptr<X509_STORE, void (*)(X509_STORE*)> store(X509_STORE_new(),
                                                                 &X509_STORE_free);
  if (X509_STORE_load_file(store.get(), path.c_str()) != 1)
    throw std::invalid_argument(path + " has no certificate in PEM form");
}

bool expect_tls_peer(SSL_CTX& context, const std::string& host) {
  SSL_CTX_set_min_proto_version(&context, TLS1_2_VERSION);
  X509_VERIFY_PARAM* const expected = SSL_CTX_get0_param(&context);
  X509_VERIFY_PARAM_set_hostflags(
      expected, X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS | X509_CHECK_FLAG_NEVER_CHECK_SUBJECT);
  return X509_VERIFY_PARAM_set1_ip_asc(expected, host.c_str()) == 1 ||
         X509_VERIFY_PARAM_set1_host(expected, host.data(), host.size()) == 1;
}

OutboundResponse send_request(const OutboundRequest& request, const std::stop_token& stop) {
  const OutboundUrl url = check_url(request.url);
  const Clock::time_point deadline = Clock::now() + request.timeout;
  SocketWatchdog watchdog(deadline, stop);
  BoundedStream stream;
  BoundedClient client(url, request.ca_file, stream);
  client.set_socket_options([&](int socket) { watchdog.watch(socket); });
  client.set_connection_timeout(request.timeout);
  client.set_read_timeout(request.timeout);
  client.set_write_timeout(request.timeout);
  client.set_tcp_nodelay(true);
  client.set_url_encode(false);

  OutboundResponse response;
  bool too_large = false;
  httplib::Request http;
  http.method = request.method;
  http.path = url.target;
  http.body = request.body;
  for (const auto& [name, value] : request.headers) http.set_header(name, value);
  if (!http.has_header("Host"))
    http.set_header("Host", url.origin.substr(url.origin.find("//") + 2));
  if (!http.has_header("User-Agent")) http.set_header("User-Agent", "writ");
  http.content_receiver = [&](const char* data, std::size_t size, std::uint64_t, std::uint64_t) {
    stream.note_body();
    too_large = response.body.size() + size > request.max_response_bytes;
    if (!too_large) response.body.append(data, size);
    return !too_large;
  };
  const httplib::Result result = client.send(http);

  if (stream.exceeded())
    throw OutboundError(url.origin + ": the response's status line or headers are too long");
  if (too_large)
    throw OutboundError(url.origin + ": the response is larger than " +
                        std::to_string(request.max_response_bytes) + " bytes");
  // Even with a result: a body without a length looks complete when the watchdog cuts it.
  if (stop.stop_requested()) throw OutboundError(url.origin + ": canceled");
  if (Clock::now() >= deadline)
    throw OutboundError(url.origin + ": no response within " +
                        std::to_string(request.timeout.count()) + " ms");
  if (!result) throw OutboundError(url.origin + ": " + client.describe_failure(result.error()));
  response.status = result->status;
  for (const auto& [name, value] : result->headers) {
    std::string lower;
    for (const char c : name)
      lower += static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
    response.headers.emplace(std::move(lower), value);
  }
  return response;
}

}  // namespace writ
