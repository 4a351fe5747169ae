#include "events/database/watchdog.h"

#include <fcntl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <csignal>
#include <future>
#include <map>
#include <mutex>
#include <set>
#include <thread>
#include <utility>

#include "events/database/connection.h"
#include "events/database/conninfo.h"

namespace writ {
namespace {

constexpr std::chrono::milliseconds kWatchdogTick{250};
constexpr std::chrono::seconds kStallTime{2};  // before the first probe, and between probes
constexpr char kDeposed[] = "another server has become the primary";

std::string endpoint_of(ConnectionOptions options) {
  options["connect_timeout"] = "2";  // the least that libpq accepts
  return format_conninfo(options);
}

}  // namespace

class ConnectionWatchdog {
 public:
  /// Never destroyed: an exit must not wait for a probe of a hung database.
  static ConnectionWatchdog& instance() {
    static auto* const watchdog = new ConnectionWatchdog;
    return *watchdog;
  }

  void add(WatchedConnection& added) {
    const std::scoped_lock lock(mutex_);
    Endpoint& endpoint = endpoints_[added.endpoint_];
    endpoint.connections.insert(&added);
    if (!added.server_.is_primary) return;
    if (added.server_.id != endpoint.primary.id) {
      // A hung primary that wakes up completes the connections that were waiting for it.
      if (added.server_.dialed_at < endpoint.primary_since) return added.cut(kDeposed);
      endpoint.primary_since = Clock::now();
    }
    endpoint.primary = added.server_;
    for (WatchedConnection* other : endpoint.connections)
      if (other->server_.id != added.server_.id) other->cut(kDeposed);
  }

  void remove(WatchedConnection& removed) {
    const std::scoped_lock lock(mutex_);
    endpoints_[removed.endpoint_].connections.erase(&removed);
  }

  ReachedServer primary_of(const std::string& endpoint) {
    const std::scoped_lock lock(mutex_);
    return endpoints_[endpoint].primary;
  }

 private:
  using Clock = WatchedConnection::Clock;

  struct Endpoint {
    std::set<WatchedConnection*> connections;
    ReachedServer primary;
    std::future<void> probe;
    Clock::time_point primary_since, probed;
  };

  ConnectionWatchdog() {
    // The thread inherits this mask, and so leaves all signals to their owners.
    sigset_t all, before;
    sigfillset(&all);
    pthread_sigmask(SIG_SETMASK, &all, &before);
    std::thread([this] {
      for (;;) {
        std::this_thread::sleep_for(kWatchdogTick);
        const std::scoped_lock lock(mutex_);
        for (auto& [conninfo, endpoint] : endpoints_) check(conninfo, endpoint);
      }
    }).detach();
    pthread_sigmask(SIG_SETMASK, &before, nullptr);
  }

  static void check(const std::string& conninfo, Endpoint& endpoint) {
    const auto now = Clock::now();
    bool stalled = false;
    for (WatchedConnection* connection : endpoint.connections) {
      const Clock::duration waited = now - connection->call_began_.load();
      if (waited > connection->timeout_.load())
        connection->cut("the database did not respond in time");
      stalled = stalled || waited > kStallTime;
    }
    if (endpoint.probe.valid() && endpoint.probe.wait_until(now) == std::future_status::timeout)
      return;
    endpoint.probe = {};  // joins its thread
    if (!stalled || now - endpoint.probed < kStallTime) return;
    endpoint.probed = now;
    // Connecting calls `add`. A failure stays in the future. If no thread can be started, the task
    // is deferred, and the next probe replaces it.
    endpoint.probe = std::async(
        [conninfo] { const Connection probe(conninfo, kStallTime, Replication::kIgnored); });
  }

  std::mutex mutex_;
  std::map<std::string, Endpoint> endpoints_;  // guarded by mutex_
};

WatchedConnection::WatchedConnection(const std::string& conninfo, ReachedServer server, int socket)
    : endpoint_(endpoint_of(parse_conninfo(conninfo))),
      server_(std::move(server)),
      socket_(fcntl(socket, F_DUPFD_CLOEXEC, 0)) {
  if (socket_ < 0) throw ConnectionLost("too many open files for a database connection");
  ConnectionWatchdog::instance().add(*this);
}

WatchedConnection::~WatchedConnection() {
  ConnectionWatchdog::instance().remove(*this);
  close(socket_);
}

void WatchedConnection::begin_call(Clock::duration timeout) {
  timeout_ = timeout;
  call_began_ = Clock::now();
}

void WatchedConnection::cut(const char* reason) noexcept {
  if (reason != nullptr) cut_reason_ = reason;
  shutdown(socket_, SHUT_RDWR);
}

std::string with_primary_first(const std::string& conninfo) {
  ConnectionOptions options = parse_conninfo(conninfo);
  const ReachedServer primary = ConnectionWatchdog::instance().primary_of(endpoint_of(options));
  prefer_host(options, primary.host, primary.port);
  return format_conninfo(options);
}

}  // namespace writ
