#include "service/outbound/http_client.h"

#include <fcntl.h>
#include <httplib.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cctype>
#include <charconv>
#include <condition_variable>
#include <memory>
#include <mutex>
#include <thread>

namespace writ {
namespace {

using Clock = std::chrono::steady_clock;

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

std::unique_ptr<httplib::ClientImpl> make_client(const OutboundUrl& url,
                                                 const std::string& ca_file) {
  if (!url.tls) return std::make_unique<httplib::ClientImpl>(url.host, url.port);
  auto client = std::make_unique<httplib::SSLClient>(url.host, url.port);
  if (!client->is_valid()) throw OutboundError(url.origin + ": cannot set up TLS");
  if (!ca_file.empty()) client->set_ca_cert_path(ca_file);
  client->enable_server_certificate_verification(true);
  SSL_CTX_set_min_proto_version(client->ssl_context(), TLS1_2_VERSION);
  // The library's own name check also accepts the subject's common name.
  X509_VERIFY_PARAM* const expected = SSL_CTX_get0_param(client->ssl_context());
  X509_VERIFY_PARAM_set_hostflags(
      expected, X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS | X509_CHECK_FLAG_NEVER_CHECK_SUBJECT);
  if (X509_VERIFY_PARAM_set1_ip_asc(expected, url.host.c_str()) != 1 &&
      X509_VERIFY_PARAM_set1_host(expected, url.host.data(), url.host.size()) != 1)
    throw OutboundError(url.origin + ": invalid host name");
  return client;
}

std::string describe_failure(const httplib::ClientImpl& client, httplib::Error error) {
  if (error == httplib::Error::Connection) return "cannot connect";
  if (error == httplib::Error::SSLConnection) return "the TLS handshake failed";
  if (error == httplib::Error::SSLServerVerification)
    return std::string("the certificate is not trusted: ") +
           X509_verify_cert_error_string(
               static_cast<const httplib::SSLClient&>(client).get_openssl_verify_result());
  return "the connection ended without a complete response (" + httplib::to_string(error) + ")";
}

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
  const std::unique_ptr<X509_STORE, void (*)(X509_STORE*)> store(X509_STORE_new(),
                                                                 &X509_STORE_free);
  if (X509_STORE_load_file(store.get(), path.c_str()) != 1)
    throw std::invalid_argument(path + " is not a readable file of PEM certificates");
}

OutboundResponse send_request(const OutboundRequest& request, const std::stop_token& stop) {
  const OutboundUrl url = check_url(request.url);
  const Clock::time_point deadline = Clock::now() + request.timeout;
  SocketWatchdog watchdog(deadline, stop);
  const auto client = make_client(url, request.ca_file);
  client->set_socket_options([&](int socket) { watchdog.watch(socket); });
  client->set_connection_timeout(request.timeout);
  client->set_read_timeout(request.timeout);
  client->set_write_timeout(request.timeout);
  client->set_tcp_nodelay(true);
  client->set_url_encode(false);

  OutboundResponse response;
  bool too_large = false;
  httplib::Request http;
  http.method = request.method;
  http.path = url.target;
  http.body = request.body;
  for (const auto& [name, value] : request.headers) http.set_header(name, value);
  if (!http.has_header("User-Agent")) http.set_header("User-Agent", "writ");
  http.content_receiver = [&](const char* data, std::size_t size, std::uint64_t, std::uint64_t) {
    too_large = response.body.size() + size > request.max_response_bytes;
    if (!too_large) response.body.append(data, size);
    return !too_large;
  };
  const httplib::Result result = client->send(http);

  if (too_large)
    throw OutboundError(url.origin + ": the response is larger than " +
                        std::to_string(request.max_response_bytes) + " bytes");
  // Even with a result: a body without a length looks complete when the watchdog cuts it.
  if (stop.stop_requested()) throw OutboundError(url.origin + ": canceled");
  if (Clock::now() >= deadline)
    throw OutboundError(url.origin + ": no response within " +
                        std::to_string(request.timeout.count()) + " ms");
  if (!result) throw OutboundError(url.origin + ": " + describe_failure(*client, result.error()));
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
