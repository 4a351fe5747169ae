#pragma once

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "events/bounded_cache.h"
#include "events/log/stream_kind.h"
#include "events/proof/merkle.h"

namespace writ {

/// The end of the log, as the next append must find it.
struct AppendPoint : LogHead {
  std::int64_t epoch = 0;  ///< Raised so that an abandoned write can no longer be committed.
  Frontier tree;
  Digest leaf{};  ///< Of the last event; zeros when there is none.
};

/// The newest event of one stream, by its name.
struct NamedState {
  std::string stream;
  Latest latest;
};

/// What the database answers to a question for the state, all of one moment.
struct StateAnswer {
  AppendPoint head;
  std::vector<NamedState> streams;  ///< Those that were asked for. Null: there is no such stream.
  std::vector<NamedState> moved;    ///< By the events after the position that the question named.
  bool all_moved = true;            ///< False: there were too many of those events to tell them.
  std::optional<Digest> leaf;       ///< Of the event at that position, as it is there now.
};

/// What this process knows of the log: the newest events of the streams in use, all as of one
/// position. A cache, never the truth: it can be emptied at any time.
///
/// - Whatever is found here was the newest event of its stream at `head`. All results of one call
///   have the same head.
/// - The head only moves forward, without gaps: by this process's own commits and by what the
///   database answers. When the log turns out to be an older one, everything is forgotten.
/// - A stream that is not known stays unknown until the database is asked. If the stream changed
///   before the answer came, the answer is not kept.
/// - It holds at most the given number of bytes.
///
/// Whether its head is still the database's is for others to check, see StateReader. Thread-safe.
class LogState {
 public:
  explicit LogState(std::size_t capacity) : streams_(capacity) {}

  /// The newest events of all `streams`; nothing when one of them is not known.
  struct Found {
    Position head;
    std::vector<Latest> latest = {};  ///< In the order of the question.
    /// This process is writing one of them just now: others may have seen in the database what is
    /// not here yet.
    bool being_written = false;
    /// While `generation()` equals this, `find` would return the same. 0: there is no such promise.
    std::uint64_t generation = 0;
  };
  std::optional<Found> find(const std::vector<std::string>& streams);

  /// Changes when a stream does, and when a write begins. Never 0. Takes no lock.
  std::uint64_t generation() const { return generation_; }

  /// Those of `streams` that are not known.
  std::vector<std::string> missing(const std::vector<std::string>& streams);

  AppendPoint head() const;
  /// The head's position and the known ones of `streams`, both of one moment.
  Position find_known(const std::vector<std::string>& streams, std::vector<NamedState>& known);

  /// Make one before the database is asked and keep it until the answer has come.
  struct Question {
    Position after;           ///< Events beyond it are to be told.
    Digest leaf{};            ///< Of the event there, as far as is known.
    std::uint64_t drops = 0;  ///< How often something had been dropped by then.
    std::int64_t epoch = 0;
    std::string frontier = {};
    std::chrono::steady_clock::time_point time = std::chrono::steady_clock::now();
  };
  Question ask() const;
  void learn(const Question& question, StateAnswer answer);

  /// When the head was last known to be the database's.
  std::chrono::steady_clock::time_point current_at() const { return current_at_; }
  void set_current_at(std::chrono::steady_clock::time_point time);

  /// Sets a function to call after the log itself was changed, as when content was erased. Whoever
  /// keeps more than the newest events must then drop it. Replaces the previous function.
  void when_log_changes(std::function<void()> forget);

  /// Calls it once more after such a change, for reads that ran at that moment.
  void forget_the_rest();

  /// How often the log did not continue what was known: a backup was restored.
  std::uint64_t times_put_back() const { return put_back_; }
  /// What the log must extend: the furthest head that it was seen to lack, or else the current one.
  AppendPoint served_head() const;

  /// While this object lives, this process is writing these streams. One object at a time.
  class Writing {
   public:
    Writing(LogState& state, std::vector<std::string> streams);
    ~Writing();
    Writing(const Writing&) = delete;
    Writing& operator=(const Writing&) = delete;

   private:
    LogState& state_;
  };

  /// This process has appended events to the log that ended at `before`; `newest` are the last ones
  /// of their streams.
  void appended(Position before, AppendPoint after, std::vector<NamedState> newest);

  /// A write of this process was sent and not answered: it may still be committed. Until that is
  /// settled, this process cannot rely on being the only writer.
  void set_in_doubt(bool in_doubt);
  bool in_doubt() const;

 private:
  const Latest* known(const std::string& stream);
  void keep(NamedState one);
  void clear();
  void take_in(const Question& question, StateAnswer answer);
  void forget_if(bool log_changed);

  mutable std::mutex mutex_;
  AppendPoint head_;
  BoundedCache<std::string, Latest> streams_;
  std::atomic<std::uint64_t> generation_ = 1;
  bool log_changed_ = false;
  std::vector<std::string> being_written_;  // in order
  AppendPoint lost_head_;
  std::atomic<std::uint64_t> put_back_ = 0;
  std::atomic<std::chrono::steady_clock::time_point> current_at_{};
  bool in_doubt_ = true;  // until the log's writer has made sure

  std::mutex forgetting_;  // taken without the other
  std::function<void()> forget_ = [] {};
  bool forget_again_ = false;
};

}  // namespace writ
