#pragma once

#include <chrono>
#include <condition_variable>
#include <mutex>
#include <string>

#include "projections/consumer/consumer.h"
#include "projections/flyte/table.h"

namespace writ {

class MirrorSource;

/// The asynchronous projection of the log into Flyte's table. The server with the lease writes it;
/// the others watch its cursor. Thread-safe.
class FlyteMirror {
 public:
  using Clock = std::chrono::steady_clock;

  /// `conninfo` is that of Flyte's database. Never waits for it.
  FlyteMirror(ConsumerHost host, std::string conninfo, std::chrono::seconds reconcile_interval);

  enum class Health { kStarting, kMirroring, kNotImported, kSuspended, kFailing };
  struct Status {
    Health health = Health::kStarting;
    std::string error = {};
    bool leader = false;
    Position position = {};  ///< The table is known to include this event.
    /// When the table was last known to be current, or the server started.
    Clock::time_point current_at = Clock::now();
    Clock::duration reconcile_time{0};  ///< Of this server's last pass.
    MirrorState state = {};
  };
  Status status() const;

  /// Waits until the table includes `position`. Returns early while the mirror is known to be down,
  /// or has not yet reached a position for which a wait took all of `timeout`. A caller's earlier
  /// `deadline` affects nobody else.
  Status wait_for(Position position, Clock::duration timeout, Clock::time_point deadline);

 private:
  void run(LogConsumer::Session& session);
  void follow(LogConsumer::Session& session);
  void lead(LogConsumer::Session& session, MirrorSource& source, FlyteTable& table,
            MirrorState state);
  void pause_unless_awaited(Clock::duration time);
  void publish(const std::function<void(Status&)>& update);

  const ConsumerHost host_;
  const std::string conninfo_;
  const std::chrono::seconds reconcile_interval_;
  mutable std::mutex mutex_;
  std::condition_variable published_, awaited_;
  Status status_;
  std::size_t waiters_ = 0;
  std::uint64_t publications_ = 0;
  Position overdue_;
  LogConsumer consumer_;  // last: its thread uses the rest
};

}  // namespace writ
