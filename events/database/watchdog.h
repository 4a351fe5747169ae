#pragma once

#include <atomic>
#include <chrono>
#include <string>

namespace writ {

/// The PostgreSQL server that a connection reached.
struct ReachedServer {
  std::string host, port;
  std::string id;
  bool is_primary = false;
  std::chrono::steady_clock::time_point dialed_at;
};

/// Registers a connection with the process's watchdog, which interrupts calls to a hung database.
/// TCP timeouts cannot do that: the kernel of a stopped server still acknowledges packets.
///
/// - A call is cut at its deadline.
/// - When a new connection reaches another primary, all connections to the old one are cut.
/// - While a call stalls, the watchdog makes such new connections itself. So a failover ends the
///   call within seconds, however long its timeout.
class WatchedConnection {
 public:
  using Clock = std::chrono::steady_clock;

  /// Throws ConnectionLost if the process is out of descriptors.
  WatchedConnection(const std::string& conninfo, ReachedServer server, int socket);
  ~WatchedConnection();
  WatchedConnection(const WatchedConnection&) = delete;
  WatchedConnection& operator=(const WatchedConnection&) = delete;

  /// These take no lock and wake no thread.
  void begin_call(Clock::duration timeout);
  void end_call() { call_began_ = Clock::time_point::max(); }

  /// Shuts the socket down. `reason` is a literal or null. Safe from any thread.
  void cut(const char* reason) noexcept;
  const char* cut_reason() const { return cut_reason_; }

  /// The connection string in a normal form, with a short connect timeout.
  const std::string& endpoint() const { return endpoint_; }
  const ReachedServer& server() const { return server_; }

 private:
  friend class ConnectionWatchdog;

  const std::string endpoint_;
  const ReachedServer server_;
  const int socket_;  // a duplicate: libpq may close its own, and the number would be reused
  std::atomic<Clock::time_point> call_began_ = Clock::time_point::max();
  std::atomic<Clock::duration> timeout_{};
  std::atomic<const char*> cut_reason_ = nullptr;
};

/// Puts the last known primary first, so that a hung host does not delay every new connection.
std::string with_primary_first(const std::string& conninfo);

}  // namespace writ
