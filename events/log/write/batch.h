#pragma once

#include <exception>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <variant>
#include <vector>

#include "events/database/connection.h"
#include "events/log/cache/log_state.h"
#include "events/log/cache/state_query.h"
#include "events/log/stream_kind.h"
#include "events/log/write/append.h"

namespace writ {

/// SQL that begins a transaction and locks the head. Anyone who changes read models and the log in
/// one transaction must lock the tables first.
std::string lock_all_sql(const std::vector<StreamKind>& kinds);

/// The most bytes of each payload, when many streams are loaded at once.
inline constexpr std::size_t kMostLoaded = 64 * 1024;

/// One batch of commands, decided in the order in which they came. Each sees the effects of those
/// before it, and one statement writes all. It decides by the state in memory, or in a transaction
/// that holds the head's lock.
class Batch final : public Reader {
 public:
  Batch(Connection& connection, const std::vector<StreamKind>& kinds, LogState& state);

  /// Starts a batch without the lock at the end of the cached log, with `now` as its time.
  void start(Timestamp now);
  /// Starts another where this one will end. Safe during a `commit` without the lock.
  std::unique_ptr<Batch> successor(Timestamp now) const;
  /// Required before a successor commits. False if the cached log does not end where it starts.
  bool adopt_head();

  /// Decides more commands by the state in memory. False, which spoils the batch, when that is not
  /// enough: a stream is not known, a decision runs SQL, or a rejection may be about a command's
  /// own retry. `commit` finds out whether the state was current and the assumptions were right.
  bool decide(const std::vector<const Command*>& commands);

  /// Begins a transaction, locks the head, brings the state up to date and decides all commands;
  /// commits nothing. `check` gets the database's answer and throws when nothing may be written.
  /// Throws ConnectionLost or StorageError.
  void decide_locked(const std::vector<const Command*>& commands,
                     const std::function<void(const StateRows&)>& check);

  /// Writes and commits what the commands appended. False: the log has moved and nothing was
  /// written; never after `decide_locked`. After ConnectionLost the outcome is unknown; after
  /// StorageError nothing is committed. `notify` tells listeners that the log has news.
  bool commit(bool notify);

  /// Of the commands decided so far. They hold only once the batch is committed or confirmed.
  std::vector<CommandResult>& results() { return results_; }
  /// The end of the log at which the batch was decided; after the commit, the new end.
  const AppendPoint& before() const { return before_; }
  const AppendPoint& after() const { return after_; }
  /// Uncached streams that were taken to have no event; see StreamKind::expects_absent.
  const std::vector<std::string>& assumed_absent() const { return assumed_absent_; }
  /// Whether there is anything to commit.
  bool writes() const { return !command_ids_.empty() || !remembered_ids_.empty(); }
  /// What it appended: command ids at consecutive positions.
  const std::vector<std::string>& command_ids() const { return command_ids_; }
  /// The ids of all commands whose idempotency keys it remembers.
  const std::vector<std::string>& remembered_ids() const { return remembered_ids_; }
  Position first_position() const { return {before_.position.value + 1}; }

  Latest latest(const StreamName& stream) override;
  LookupRows query(const std::string& sql, const std::vector<std::string>& args) override;
  void stage(std::vector<NewEvent> events) override;
  Timestamp now() const override { return now_; }

 private:
  struct Remembered {
    std::string fingerprint;           // hex
    std::optional<Accepted> accepted;  // empty: the events are in the log, at these positions
    std::string command_id;
    Position first, last;
    Timestamp created_at;
  };
  using Key = std::pair<std::string, std::string>;

  std::vector<std::string> streams_of(const std::vector<const Command*>& commands);
  bool load_cached(const std::vector<std::string>& streams);
  void start_at(AppendPoint head, Timestamp now);
  void decide_all(const std::vector<const Command*>& commands);
  CommandResult decide(const Command& command);
  void check_it_is_no_retry() const;
  std::optional<CommandResult> replay(const Command& command);
  Accepted accept(std::vector<NewEvent> events);
  void take_back();
  void append(NewEvent event);
  void flush(std::size_t rows, bool notify);
  const StreamKind& kind_of(const Command& command) const;

  Connection& connection_;
  const std::vector<StreamKind>& kinds_;
  LogState& state_;
  bool locked_ = false;
  AppendPoint before_, after_;  // after_: of what is written
  Timestamp now_{};
  Position next_position_;
  // The oldest cached head that may be read. `latest_` has all changes from there to `before_`.
  Position earliest_;
  std::vector<CommandResult> results_;

  std::unordered_map<std::string, Latest> latest_;
  std::unordered_set<std::string> expected_absent_;
  std::vector<std::string> assumed_absent_;
  std::map<const Command*, std::exception_ptr> unloadable_;  // their streams could not be named
  std::map<Key, Remembered> remembered_;

  std::vector<EventRow> rows_;  // accepted or staged, not yet written
  std::vector<KeyRow> keys_;    // of accepted commands, not yet written
  std::vector<std::string> command_ids_, remembered_ids_;
  std::unordered_map<std::string, Latest> newest_;  // of accepted commands

  // The command being decided.
  const Command* command_ = nullptr;
  std::string command_id_;
  std::vector<AppendedEvent> appended_;
  std::vector<std::pair<std::string, std::optional<Latest>>> undo_;
  std::size_t accepted_rows_ = 0;  // rows_ before this index belong to accepted commands
  NamedState loaded_;              // by itself, since it may be large; the last one only
  bool savepoint_open_ = false;
  AppendPoint at_savepoint_;
};

}  // namespace writ
