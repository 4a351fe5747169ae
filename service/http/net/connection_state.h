#pragma once

#include <atomic>
#include <chrono>
#include <cstddef>

#include "service/http/net/server_options.h"
#include "service/http/net/socket.h"

namespace writ {

/// What a connection is doing and how long its client has kept it waiting. Written by the
/// connection's thread. Others read it to choose which connection to close when there are too many.
class ConnectionState {
 public:
  enum class Phase { kIdle, kReadingHead, kReadingBody, kBusy, kSending };

  /// What a client would lose if its connection were closed now to make room, least first.
  enum class Stake {
    kNothing,    ///< Idle for a while, or late with its request.
    kHalfSaid,   ///< Has been sending its request for longer than `crowded_time`.
    kFirstWord,  ///< Idle, but only just: its request may be on the way.
    kAnswer,     ///< The answer that it is late in taking.
    kAll,        ///< It may not be closed.
  };

  /// `options` must outlive this.
  explicit ConnectionState(const HttpServerOptions& options);

  void enter(Phase phase) { phase_.store(phase); }
  /// Enters a phase in which the client must act, and starts to measure its time.
  void begin_wait(Phase phase);
  /// The client sent or read this much. Each byte reduces the measured wait, so that only a client
  /// below the minimum speed becomes late.
  void excuse(std::size_t bytes);

  Phase phase() const { return phase_.load(); }
  /// Has no meaning while busy.
  Deadline waiting_since() const { return Deadline(Deadline::duration(since_.load())); }
  /// Whether the client is slower than allowed when there are too many connections.
  bool late(Deadline now) const;
  Stake stake(Deadline now) const;

  /// The connection must end after the current request. Safe from any thread.
  void evict() { evicted_.store(true); }
  bool evicted() const { return evicted_.load(); }

 private:
  const HttpServerOptions& options_;
  std::atomic<Phase> phase_{Phase::kIdle};
  std::atomic<Deadline::rep> since_;
  std::atomic<bool> evicted_{false};
};

}  // namespace writ
