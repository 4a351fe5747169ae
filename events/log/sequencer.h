#pragma once

#include <condition_variable>
#include <cstdint>
#include <deque>
#include <functional>
#include <future>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "events/database/connection.h"
#include "events/log/batch.h"
#include "events/log/clock_check.h"
#include "events/log/log_state.h"
#include "events/log/stream_kind.h"
#include "events/proof/checkpoint.h"
#include "events/proof/tiles.h"

namespace writ {

/// A committed transaction with at least one event.
struct CommittedBatch {
  std::size_t events = 0;
  std::chrono::nanoseconds commit_time{0};  ///< Of writing the events and the commit itself.
  Position head{};                          ///< The last of the events.
};

/// The options of a sequencer; the defaults are the service's.
struct SequencerOptions {
  std::string conninfo;           ///< With its session settings.
  std::size_t batch_limit = 256;  ///< Commands a batch.
  std::size_t batch_bytes = 4 << 20;
  std::size_t queue_limit = 4096;  ///< Commands that may wait.
  std::size_t queue_bytes = 64 << 20;
  bool accept_clock = false;  ///< Record the database's clock although it seems to be wrong.
  /// How long to look for an interrupted commit before its callers get OutcomeUnknown.
  std::chrono::milliseconds patience = std::chrono::seconds(20);
  /// How often it checks whether a change could be recorded, while none comes.
  std::chrono::milliseconds look_every = std::chrono::seconds(2);
  std::function<void(const std::string&)> warn = [](const std::string&) {
  };  ///< One line for the operator.
  /// The last checkpoint that was signed of the log, from outside the database, which is held
  /// against it at the start and on every new connection.
  std::function<std::optional<Checkpoint>()> last_checkpoint = [] { return std::nullopt; };
  /// Called when the log turns out not to continue its last position, and when the sequencer stops.
  /// It gets the newest position known to be committed and the tree's root there, so that the next
  /// start can check them. May be empty.
  std::function<void(Position, const Digest&)> keep;
  /// Called after each commit, before the callers are answered; must be fast.
  std::function<void(const CommittedBatch&)> committed = [](const CommittedBatch&) {};
  /// The state in memory, perhaps shared with readers.
  std::shared_ptr<LogState> state = std::make_shared<LogState>(std::size_t{64} << 20);
  /// Whether the database belongs to this process, which then does not take the lock that others
  /// share. Nobody else can wait for news there, so PostgreSQL sends no notifications: `committed`
  /// reports them.
  bool owns_database = false;
  /// Whether nobody else writes this log: then the state in memory is the newest.
  std::function<bool()> alone = [] { return false; };
};

/// The state of a sequencer.
struct SequencerStatus {
  std::string refuses;  ///< Why it has stopped writing; "" while it writes.
  std::string trouble;  ///< Why nothing can be recorded for now, in words for everybody, or "".
  Position head;        ///< The newest position that this process has seen committed.
  std::uint64_t batches = 0;                ///< Transactions committed with at least one event.
  std::uint64_t events = 0;                 ///< Events in them.
  std::size_t queued = 0;                   ///< Commands waiting now.
  std::chrono::microseconds clock_skew{0};  ///< Database's clock minus the host's, when last seen.
  /// For how long no command has succeeded, although there were some; 0 when there are none.
  std::chrono::steady_clock::duration struggling{0};
};

/// The one place in a process that appends: one batch at a time, on one connection, by its own
/// thread or, when nobody else waits, by the caller. Commands of many callers share a transaction;
/// each is decided alone and answered only once the transaction is durable.
///
/// It decides by the state in memory and writes in one statement, which does nothing when the log
/// has moved. Then it reads the new events and decides again. It locks the log's head only after
/// repeated conflicts, or when the memory is not enough: a process that hangs while it has the lock
/// blocks all others.
class Sequencer {
 public:
  /// Connects, checks the log's head and starts the thread. While the database cannot be written,
  /// the status says why, and the head is checked later. Throws StorageUnavailable, or StartError,
  /// also for a log that may not be written: its tree is broken, or it does not continue the last
  /// checkpoint.
  Sequencer(SequencerOptions options, std::vector<StreamKind> kinds);
  ~Sequencer();
  Sequencer(const Sequencer&) = delete;
  Sequencer& operator=(const Sequencer&) = delete;

  /// Runs one command and waits for its outcome. Safe to call from any thread.
  ///
  /// Throws, always without effect of the command: Overloaded (the queue is full), DeadlineExceeded
  /// (it passed before the command's batch began), IdempotencyKeyReused, StorageUnavailable,
  /// StorageError, std::invalid_argument (a field is too long or not UTF-8 or has U+0000), and what
  /// the kind's `decide` throws. Throws OutcomeUnknown when the commit was interrupted and the
  /// database stayed away.
  Outcome submit(Command command);

  /// Answers the queued commands and ends the thread. New commands get StorageUnavailable.
  void stop();

  /// Stops the writing for good, because another part found that the log does not continue the last
  /// checkpoint.
  void stop_writing(const std::string& why);

  SequencerStatus status() const;

 private:
  struct Waiting {
    std::uint64_t number;
    Command command;
    std::promise<Outcome> answer;
  };
  enum class Written { kYes, kNothing, kLogHasMoved, kNeedsLock };

  void work();
  bool is_quiet() const;
  Outcome run_alone(Command command);
  void run(std::vector<Waiting>& batch);
  bool take_batch(std::vector<Waiting>& batch);
  void gather(std::unique_lock<std::mutex>& lock, std::size_t crowd) const;
  void process(std::vector<Waiting>& batch);
  bool attempt(std::vector<Waiting>& batch);
  Written decide_and_write(const std::vector<const Command*>& commands, Batch::Results& results);
  Written decide_and_write_locked(const std::vector<const Command*>& commands,
                                  Batch::Results& results);
  Written write(Batch& batch);
  void one_by_one(std::vector<Waiting>& batch);
  void fail_for_now(std::vector<Waiting>& batch, const std::string& why, const std::string& detail);
  void recover();
  bool take_from_queue(std::uint64_t number);
  bool resolve(const Batch& batch);
  bool look_for(const Batch& batch);
  void ensure_connected();
  void check_head(Connection& connection);
  void learn_state(Connection& connection);
  void check_program(int min_program);
  void check_kinds(Connection& connection);
  std::string trouble_of(Connection& connection, const TreeHead& head,
                         const std::optional<Checkpoint>& last) const;
  void check_clock(Timestamp database_clock);
  [[noreturn]] void fail(const std::string& why) const;
  void refuse(const std::string& why);
  void keep_known() const;
  bool is_continued(const AppendPoint& head);
  std::string hash_at(Connection& connection, Position position) const;
  std::string way_on() const;
  void know(const AppendPoint& end);
  void acknowledge(const Batch& batch, std::chrono::nanoseconds commit_time);
  void begin_work();

  const SequencerOptions options_;
  const std::vector<StreamKind> kinds_;

  mutable std::mutex mutex_;
  std::condition_variable arrived_;
  std::deque<Waiting> queue_;
  std::size_t queued_bytes_ = 0;
  std::uint64_t next_number_ = 0;
  bool stopping_ = false;
  SequencerStatus status_;
  bool busy_ = false;  // a batch is being run, by the thread or by a lone caller
  // When the first of the unsuccessful batches up to the current one began.
  std::optional<std::chrono::steady_clock::time_point> struggling_since_;
  struct LastBatch {
    std::size_t commands = 0;
    std::chrono::steady_clock::time_point ended;
    std::chrono::steady_clock::duration took{0};
  };
  LastBatch last_batch_;

  // Used only by the thread that has set busy_.
  std::unique_ptr<Connection> connection_;
  std::string log_id_;
  // The newest position known to be committed: found on connecting, or acknowledged. It continued
  // the last checkpoint when it was found.
  struct Known {
    Position position;
    std::string hash;            // of its leaf, in hex
    Digest root = empty_root();  // of the tree there
  };
  Known known_;
  bool started_ = false;      // what the constructor checks has been found good
  bool got_through_ = false;  // the batch at hand, or a part of it
  ClockCheck clock_;
  // Minus the time that this host is running; nothing until it was found good on this connection.
  std::optional<std::chrono::microseconds> database_clock_;
  std::uint64_t put_back_ = 0;  // LogState::times_put_back, when the log was last checked

  std::thread thread_;
};

}  // namespace writ
