#pragma once

#include <atomic>
#include <cstdint>
#include <limits>
#include <memory>
#include <string>

#include "events/database/connection.h"
#include "events/database/shared_queries.h"

namespace writ {

/// Holds results back until the synchronous standbys have the commits behind them.
///
/// PostgreSQL makes a commit visible before it is replicated if its wait for the standbys is
/// canceled, its backend is terminated, or the primary restarts. WAL is replicated in order, so a
/// later commit that ends without a warning proves all earlier ones. The gate runs such a barrier
/// on a connection of its own, once for all waiting callers. Thread-safe.
class ReplicationGate {
 public:
  /// Beyond every head: for commits that append no event.
  static constexpr std::int64_t kEveryCommit = std::numeric_limits<std::int64_t>::max();

  /// The gate that this process's connections to one server share.
  static std::shared_ptr<ReplicationGate> of(const std::string& conninfo,
                                             const std::string& server_id);
  ReplicationGate(std::string conninfo, std::string server_id);

  /// Whether commits wait for standbys, as last seen by any connection.
  bool synchronous() const { return synchronous_; }
  void set_synchronous(bool synchronous) { synchronous_ = synchronous; }

  /// Returns once the log is replicated up to `head`, which the caller has read. Throws
  /// NotReplicated, or ConnectionLost if the server cannot be reached.
  void await(std::int64_t head);
  /// The same for the head of this moment.
  void await_current() { ask(false); }

  /// A commit that left the log at `head` ended without a warning.
  void advance(std::int64_t head);

 private:
  struct Request;
  void ask(bool unconditional);
  void run_barrier(const SharedQueries::Questions& requests);

  const std::string conninfo_, server_id_;
  std::atomic<bool> synchronous_ = false;
  std::atomic<std::int64_t> confirmed_ = 0;
  SharedQueries barriers_;
  std::unique_ptr<Connection> connection_;     // guarded by barriers_, which runs one at a time
  SharedQueries::Clock::time_point retry_at_;  // the same
};

}  // namespace writ
