#include "events/log/sequencer.h"

#include <sys/timex.h>
#include <time.h>

#include <algorithm>
#include <cstdlib>
#include <stdexcept>
#include <utility>

#include "events/database/array_literal.h"
#include "events/database/migrator.h"
#include "events/database/storable_text.h"
#include "events/log/continuity.h"
#include "events/log/history.h"
#include "events/log/lone_writer.h"
#include "events/log/state_query.h"
#include "events/log/write_check.h"

namespace writ {
namespace {

using std::chrono::microseconds;
using std::chrono::steady_clock;

constexpr std::size_t kMaxRequestIdBytes = 128;
constexpr std::size_t kMaxKeyBytes = 128;
constexpr steady_clock::duration kShortestStep = std::chrono::microseconds(20);
constexpr steady_clock::duration kLongestStep = std::chrono::microseconds(200);
constexpr int kTriesWithoutLock = 3;
constexpr char kDeadlock[] = "40P01";  // e.g. with an older program's rebuild
// An abandoned write can no longer land once this is committed.
constexpr char kNewEpoch[] =
    // If a process hangs while it has the lock, it blocks all others for at most this long.
    "SET idle_in_transaction_session_timeout = '3s'; BEGIN;"
    " UPDATE log_head SET epoch = epoch + 1";
constexpr char kNotBegun[] = "the deadline passed before the change was begun; it had no effect";

void check_text(const char* name, const std::string& text, std::size_t limit) {
  if (text.size() > limit)
    throw std::invalid_argument(std::string(name) + " must be at most " + std::to_string(limit) +
                                " bytes");
  if (!is_storable(text))
    throw std::invalid_argument(std::string(name) + " must be UTF-8 without U+0000");
}

void check_texts(const Command& command) {
  if (command.actor.empty()) throw std::invalid_argument("a command needs an actor");
  check_text("the actor", command.actor, kMaxActorBytes);
  check_text("the reason", command.reason, kMaxReasonBytes);
  check_text("the request id", command.request_id, kMaxRequestIdBytes);
  check_text("the idempotency key", command.idempotency_key, kMaxKeyBytes);
}

/// Time since the machine booted, including time asleep.
microseconds running_time() {
  timespec now{};
  clock_gettime(CLOCK_BOOTTIME, &now);
  return microseconds(now.tv_sec * 1'000'000 + now.tv_nsec / 1000);
}

ClockCheck::Host host_clock() {
  timex nothing{};  // only reads the state; a container may forbid even that
  const int state = adjtimex(&nothing);
  const bool synchronized = state >= 0 && state != TIME_ERROR;
  return {std::chrono::floor<microseconds>(std::chrono::system_clock::now()), running_time(),
          synchronized};
}

/// Recorded times never decrease, so this one would push all later ones into the future.
class ClockAhead : public StorageUnavailable {
  using StorageUnavailable::StorageUnavailable;
};

std::string seconds_text(microseconds span) {
  return std::to_string(std::chrono::duration_cast<std::chrono::seconds>(span).count()) + " s";
}

/// Removes commands whose callers no longer wait.
template <typename Waiting>
void drop_late(std::vector<Waiting>& batch) {
  std::erase_if(batch, [](Waiting& waiting) {
    if (waiting.command.deadline > steady_clock::now()) return false;
    waiting.answer.set_exception(std::make_exception_ptr(DeadlineExceeded(kNotBegun)));
    return true;
  });
}

template <typename Waiting>
void fail_all(std::vector<Waiting>& batch, const std::exception_ptr& why) {
  for (Waiting& waiting : batch) waiting.answer.set_exception(why);
  batch.clear();
}

}  // namespace

Sequencer::Sequencer(SequencerOptions options, std::vector<StreamKind> kinds)
    : options_(std::move(options)), kinds_(std::move(kinds)) {
  try {
    ensure_connected();
  } catch (const StorageError& e) {
    const std::string why = why_nothing_can_be_written(e.sqlstate());
    if (why.empty()) throw StartError(std::string("the log cannot be opened: ") + e.what());
    std::vector<Waiting> nobody;
    fail_for_now(nobody, why, e.what());
  }
  started_ = true;
  thread_ = std::thread([this] { work(); });
}

Sequencer::~Sequencer() { stop(); }

Outcome Sequencer::submit(Command command) {
  check_texts(command);
  const auto deadline = command.deadline;
  std::future<Outcome> answer;
  std::uint64_t number = 0;
  {
    std::unique_lock lock(mutex_);
    if (stopping_) throw StorageUnavailable("the service is shutting down");
    if (is_quiet()) {
      begin_work();
      lock.unlock();
      return run_alone(std::move(command));
    }
    if (queue_.size() >= options_.queue_limit ||
        queued_bytes_ + command.bytes > options_.queue_bytes)
      throw Overloaded("too many changes are waiting to be recorded; try again later");
    queued_bytes_ += command.bytes;
    number = ++next_number_;
    queue_.push_back({number, std::move(command), {}});
    answer = queue_.back().answer.get_future();
  }
  arrived_.notify_one();
  // A batch may hang in the database for longer than this caller can wait. A command that has not
  // begun is withdrawn.
  if (deadline != steady_clock::time_point::max() &&
      answer.wait_until(deadline) == std::future_status::timeout && take_from_queue(number))
    throw DeadlineExceeded(kNotBegun);
  return answer.get();
}

/// Whether a new command may run on its caller's thread: nothing is running, and no crowd is
/// expected back.
bool Sequencer::is_quiet() const {
  if (busy_ || !queue_.empty()) return false;
  return last_batch_.commands < 2 || steady_clock::now() - last_batch_.ended > last_batch_.took;
}

/// Runs a single command on its caller's thread, which saves waking two threads.
Outcome Sequencer::run_alone(Command command) {
  std::vector<Waiting> batch;
  batch.push_back({0, std::move(command), {}});
  std::future<Outcome> answer = batch.back().answer.get_future();
  run(batch);
  return answer.get();
}

/// Called under the lock.
void Sequencer::begin_work() {
  busy_ = true;
  if (!struggling_since_) struggling_since_ = steady_clock::now();
}

/// Runs a batch; an empty one only checks whether a change could be recorded. Called by whoever has
/// set `busy_`, which ends with it.
void Sequencer::run(std::vector<Waiting>& batch) {
  const bool looks = batch.empty();
  drop_late(batch);
  const std::size_t commands = batch.size();
  const auto begun = steady_clock::now();
  got_through_ = false;
  if (commands > 0 || looks) process(batch);
  const std::lock_guard lock(mutex_);
  const auto ended = steady_clock::now();
  if (got_through_ || queue_.empty()) struggling_since_.reset();
  if (commands > 0) last_batch_ = {commands, ended, ended - begun};
  busy_ = false;
  if (stopping_ || !queue_.empty()) arrived_.notify_all();
}

/// False when the command is already in a batch.
bool Sequencer::take_from_queue(std::uint64_t number) {
  const std::lock_guard lock(mutex_);
  const auto waiting = std::ranges::find(queue_, number, &Waiting::number);
  if (waiting == queue_.end()) return false;
  queued_bytes_ -= waiting->command.bytes;
  queue_.erase(waiting);
  return true;
}

void Sequencer::stop() {
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
  }
  arrived_.notify_all();
  if (thread_.joinable()) thread_.join();
  {
    std::unique_lock lock(mutex_);
    arrived_.wait(lock, [this] { return !busy_; });
  }
  keep_known();
}

SequencerStatus Sequencer::status() const {
  const std::lock_guard lock(mutex_);
  SequencerStatus status = status_;
  status.queued = queue_.size();
  if (struggling_since_) status.struggling = steady_clock::now() - *struggling_since_;
  return status;
}

void Sequencer::work() {
  for (std::vector<Waiting> batch; take_batch(batch); batch.clear()) run(batch);
}

/// Waits for commands and sets `busy_`. Returns none when none came for a while. False once stopped
/// and empty.
bool Sequencer::take_batch(std::vector<Waiting>& batch) {
  std::unique_lock lock(mutex_);
  // The callers just answered, who may come again, and those who came meanwhile.
  const std::size_t crowd = last_batch_.commands + queue_.size();
  do {
    if (!arrived_.wait_for(lock, options_.look_every,
                           [this] { return queue_.empty() ? stopping_ : !busy_; })) {
      if (busy_) continue;
      begin_work();
      return true;
    }
    if (queue_.empty()) return false;
    gather(lock, crowd);
    // Meanwhile queued commands may have been withdrawn, and a single caller may have begun.
  } while (busy_ || queue_.empty());
  begin_work();
  std::size_t bytes = 0;
  while (!queue_.empty() && batch.size() < options_.batch_limit) {
    bytes += queue_.front().command.bytes;
    if (!batch.empty() && bytes > options_.batch_bytes) break;
    queued_bytes_ -= queue_.front().command.bytes;
    batch.push_back(std::move(queue_.front()));
    queue_.pop_front();
  }
  return true;
}

/// Callers that were answered together come back at about the same time. Taking only the first of
/// them would make all others wait for one more commit. So while a crowd arrives, a batch waits
/// until the queue stops growing, for at most a quarter of the time of the last batch. A single
/// caller never waits.
void Sequencer::gather(std::unique_lock<std::mutex>& lock, std::size_t crowd) const {
  const auto begun = steady_clock::now();
  if (crowd < 2 || begun - last_batch_.ended > last_batch_.took) return;
  const auto step = std::clamp(last_batch_.took / 16, kShortestStep, kLongestStep);
  // Half of them: while one half is in the database, the other half gets its answers and sends its
  // next requests.
  const std::size_t enough = std::min((crowd + 1) / 2, options_.batch_limit);
  std::size_t seen = 0;
  while (!stopping_ && queue_.size() > seen && queue_.size() < enough &&
         steady_clock::now() - begun < last_batch_.took / 4) {
    seen = queue_.size();
    lock.unlock();
    std::this_thread::sleep_for(step);
    lock.lock();
  }
}

/// Answers every command of the batch. If the connection was lost before COMMIT was sent, or COMMIT
/// certainly did nothing, it tries once more: so a restarted database causes no errors.
void Sequencer::process(std::vector<Waiting>& batch) {
  constexpr int kTries = 2;
  for (int tried = 1;; ++tried) {
    try {
      if (attempt(batch)) return;
      if (tried == kTries)
        throw StorageUnavailable("the database was lost while recording; the change had no effect");
    } catch (const ConnectionLost& e) {
      connection_.reset();
      if (tried < kTries) continue;
      return fail_for_now(batch, "the database is unavailable", e.what());
    } catch (const StorageError& e) {
      connection_.reset();
      if (e.sqlstate() == kDeadlock && tried < kTries) continue;
      std::string why = why_nothing_can_be_written(e.sqlstate());
      if (why.empty() && batch.empty())
        why = "the database refuses changes; the service's log says why";
      if (!why.empty()) return fail_for_now(batch, why, e.what());
      options_.warn(std::string("a batch was refused by the database: ") + e.what());
      if (batch.size() > 1) return one_by_one(batch);
      return fail_all(batch, std::current_exception());
    } catch (const ClockAhead& e) {
      connection_.reset();
      return fail_for_now(batch, e.what(), e.what());
    } catch (const std::exception&) {
      connection_.reset();
      return fail_all(batch, std::current_exception());
    }
  }
}

/// Runs the whole batch in one transaction. False: it certainly committed nothing and may be tried
/// again.
bool Sequencer::attempt(std::vector<Waiting>& waiting) {
  ensure_connected();
  if (waiting.empty()) {
    check_clock(try_to_write(*connection_, kinds_, !status().trouble.empty()));
    learn_state(*connection_);
    options_.state->forget_the_rest();
    std::vector<NamedState> none;
    if (!is_continued(options_.state->find_known({}, none))) {
      connection_.reset();
      return false;
    }
    recover();
    return got_through_ = true;
  }
  std::vector<const Command*> commands;
  for (const Waiting& one : waiting) commands.push_back(&one.command);
  Batch::Results results;
  Written written = decide_and_write(commands, results);
  for (int tried = 1; written == Written::kLogHasMoved && tried < kTriesWithoutLock; ++tried) {
    learn_state(*connection_);
    written = decide_and_write(commands, results);
  }
  if (written == Written::kLogHasMoved || written == Written::kNeedsLock)
    written = decide_and_write_locked(commands, results);
  if (written == Written::kNothing) return false;
  got_through_ = true;
  for (std::size_t i = 0; i < waiting.size(); ++i) {
    if (auto* outcome = std::get_if<Outcome>(&results[i]))
      waiting[i].answer.set_value(std::move(*outcome));
    else
      waiting[i].answer.set_exception(std::get<std::exception_ptr>(results[i]));
  }
  return true;
}

/// Decides by the state in memory.
Sequencer::Written Sequencer::decide_and_write(const std::vector<const Command*>& commands,
                                               Batch::Results& results) {
  if (!database_clock_) return Written::kNeedsLock;
  Batch batch(*connection_, kinds_, *options_.state);
  auto decided = batch.decide(commands, Timestamp(running_time() + *database_clock_));
  if (!decided || !is_continued(batch.before())) return Written::kNeedsLock;
  results = *std::move(decided);
  if (batch.writes()) return write(batch);
  // A rejection is right only if the state is the newest, and no append checks that.
  if (options_.alone()) return Written::kYes;
  learn_state(*connection_);
  return options_.state->ask().after == batch.before().position ? Written::kYes
                                                                : Written::kLogHasMoved;
}

Sequencer::Written Sequencer::decide_and_write_locked(const std::vector<const Command*>& commands,
                                                      Batch::Results& results) {
  Batch batch(*connection_, kinds_, *options_.state);
  results = batch.decide_locked(commands, [this](const StateRows& found) {
    check_program(found.min_program);
    check_clock(found.clock);
  });
  if (!is_continued(batch.before())) {
    // A backup was restored without ending the connection. Connecting again finds that out and
    // reports it.
    connection_.reset();
    return Written::kNothing;
  }
  if (batch.writes()) return write(batch);
  connection_->exec("ROLLBACK");
  return Written::kYes;
}

Sequencer::Written Sequencer::write(Batch& batch) {
  const auto begun = steady_clock::now();
  try {
    if (!batch.commit(!options_.owns_database)) return Written::kLogHasMoved;
  } catch (const ConnectionLost&) {
    connection_.reset();
    if (!resolve(batch)) return Written::kNothing;
  }
  acknowledge(batch, steady_clock::now() - begun);
  return Written::kYes;
}

void Sequencer::one_by_one(std::vector<Waiting>& batch) {
  for (Waiting& waiting : batch) {
    std::vector<Waiting> alone;
    alone.push_back(std::move(waiting));
    drop_late(alone);  // The commands before it may have taken long.
    if (!alone.empty()) process(alone);
  }
  batch.clear();
}

/// Reports why nothing can be recorded now: to every caller, and once to the operator.
void Sequencer::fail_for_now(std::vector<Waiting>& batch, const std::string& why,
                             const std::string& detail) {
  std::string before;
  {
    const std::lock_guard lock(mutex_);
    before = std::exchange(status_.trouble, why);
  }
  if (before != why) options_.warn("cannot record: " + detail);
  fail_all(batch, std::make_exception_ptr(StorageUnavailable(why)));
}

void Sequencer::recover() {
  {
    const std::lock_guard lock(mutex_);
    if (status_.trouble.empty()) return;
    status_.trouble.clear();
  }
  options_.warn("changes can be recorded again");
}

void Sequencer::know(const AppendPoint& end) {
  known_ = {end.position, hex(end.leaf), end.tree.root()};
}

void Sequencer::acknowledge(const Batch& batch, std::chrono::nanoseconds commit_time) {
  recover();
  const std::size_t events = batch.command_ids().size();
  know(batch.after());
  if (events == 0) return;  // only idempotency keys
  options_.committed({events, commit_time, known_.position});
  const std::lock_guard lock(mutex_);
  status_.head = known_.position;
  ++status_.batches;
  status_.events += events;
}

/// Finds out whether a commit without an answer has happened. Throws OutcomeUnknown when the
/// database stays away.
bool Sequencer::resolve(const Batch& batch) {
  options_.warn("the database was lost during a commit; finding out what became of it");
  const auto deadline = steady_clock::now() + options_.patience;
  for (;;) {
    try {
      return look_for(batch);
    } catch (const StorageUnavailable&) {
    } catch (const StorageError&) {  // the dying backend still holds the lock
    }
    if (steady_clock::now() >= deadline)
      throw OutcomeUnknown(
          "the database was lost while the change was being recorded; it is recorded whole or not "
          "at all. "
          "Retry with the same Idempotency-Key, or read before retrying");
    std::this_thread::sleep_for(std::chrono::milliseconds(100));
  }
}

/// Raising the epoch under the head's lock makes sure that an abandoned write can never be
/// committed.
bool Sequencer::look_for(const Batch& batch) {
  Connection connection(options_.conninfo);
  connection.exec(std::string(kByIndex) + kNewEpoch);
  connection.exec("COMMIT");
  if (read_head(connection).log_id != log_id_)
    throw CorruptLog("another log is in the place of ours");
  const std::vector<std::string>& ours = batch.command_ids();
  if (ours.empty())
    return !connection
                .exec_params("SELECT FROM commands WHERE command_id = $1::uuid",
                             {batch.remembered_ids().front()})
                .empty();
  const std::int64_t first = batch.first_position().value;
  const pqxx::result rows = connection.exec_params(
      "SELECT command_id::text FROM events WHERE position BETWEEN $1 AND $2 ORDER BY position",
      {std::to_string(first), std::to_string(first + static_cast<std::int64_t>(ours.size()) - 1)});
  if (rows.empty() || rows[0][0].c_str() != ours.front()) return false;
  for (std::size_t i = 0; i < ours.size(); ++i)
    if (i >= rows.size() || rows[static_cast<pqxx::result::size_type>(i)][0].c_str() != ours[i])
      throw CorruptLog("a batch is in the log in part");
  return true;
}

void Sequencer::ensure_connected() {
  {
    const std::lock_guard lock(mutex_);
    if (!status_.refuses.empty()) throw WritingStopped(status_.refuses);
  }
  if (connection_ && connection_->usable()) return;
  connection_.reset();
  auto fresh = std::make_unique<Connection>(options_.conninfo);
  prepare_batch_statements(*fresh, kinds_);
  prepare_tile_queries(*fresh);
  if (!options_.owns_database && !share_lock_of_writers(*fresh))
    fail(
        "the database belongs to a running `writ serve`, which writes it alone; start that with "
        "--database-url to share it");
  check_kinds(*fresh);
  database_clock_.reset();
  put_back_ = options_.state->times_put_back();
  check_head(*fresh);
  learn_state(*fresh);
  options_.state->set_in_doubt(false);
  connection_ = std::move(fresh);
}

/// Reads what others have written.
void Sequencer::learn_state(Connection& connection) {
  const LogState::Question question = options_.state->ask();
  StateRows found = fetch_state(connection, {{}, question.after});
  check_program(found.min_program);
  options_.state->learn(question, std::move(found.state));
}

void Sequencer::check_program(int min_program) {
  if (min_program > kProgramNumber) refuse(kNeedsNewerProgram);
}

/// A read model that this program does not update would be out of date after its first write.
void Sequencer::check_kinds(Connection& connection) {
  ArrayLiteral kept;
  for (const std::string& name : tables_of(kinds_)) kept.add(name);
  const pqxx::result others = connection.exec_params(
      "SELECT name FROM projections WHERE name <> ALL ($1::text[]) ORDER BY name LIMIT 1",
      {std::move(kept).take()});
  if (!others.empty())
    refuse(std::string("this program does not know the read model \"") + others[0][0].c_str() +
           "\" of the database; use a newer one");
}

/// Whether this log continues the known one. Otherwise positions and versions would be used twice,
/// and signed checkpoints would become false.
void Sequencer::check_head(Connection& connection) {
  // Read this first: a checkpoint signed meanwhile may be beyond the head that is read.
  const std::optional<Checkpoint> last = options_.last_checkpoint();
  connection.exec(std::string(kByIndex) + kNewEpoch);
  const TreeHead head = read_tree_head(connection);
  if (log_id_.empty()) log_id_ = head.log_id;
  const std::string trouble = trouble_of(connection, head, last);
  if (trouble.empty() && head.size > known_.position)
    known_ = {head.size, hash_at(connection, head.size), head.root};
  connection.exec("COMMIT");
  if (!trouble.empty()) refuse(trouble);
  const std::lock_guard lock(mutex_);
  status_.head = std::max(status_.head, head.size);
}

std::string Sequencer::hash_at(Connection& connection, Position position) const {
  const pqxx::result rows =
      connection.exec_params("SELECT encode(leaf_hash, 'hex') FROM events WHERE position = $1",
                             {std::to_string(position.value)});
  return rows.empty() ? "" : rows[0][0].c_str();
}

/// Whether the log that ends at `head` continues the known one: a restore may not end the
/// connection. Only compares values, unless a checkpoint is newer than this process's last write.
bool Sequencer::is_continued(const AppendPoint& head) {
  if (options_.state->times_put_back() != put_back_ || head.log_id != log_id_ ||
      head.position < known_.position)
    return false;
  if (const std::optional<Checkpoint> last = options_.last_checkpoint();
      last && last->size > known_.position &&
      (last->size > head.position || root_at(*connection_, last->size) != last->root))
    return false;
  if (head.position > known_.position) know(head);
  return true;
}

/// "" when the log continues what this process and the last checkpoint know, and its tree is
/// complete.
std::string Sequencer::trouble_of(Connection& connection, const TreeHead& head,
                                  const std::optional<Checkpoint>& last) const {
  if (head.log_id != log_id_) return "the database holds another log than before";
  const std::string known = std::to_string(known_.position.value);
  if (head.size < known_.position)
    return "the log ends at position " + std::to_string(head.size.value) + ", behind position " +
           known + " that was acknowledged: a restored backup or a lagging replica" + way_on();
  if (hash_at(connection, known_.position) != known_.hash)
    return "the log has another event at position " + known +
           " than the one acknowledged: a restored backup or a lagging replica" + way_on();
  if (std::string trouble = trouble_of_tree(connection, head); !trouble.empty()) return trouble;
  if (root_at(connection, known_.position) != known_.root)
    return "the log before position " + known + " is not the one acknowledged" + way_on();
  if (!last) return "";
  const std::string trouble = trouble_with_checkpoint(connection, head, *last);
  return trouble.empty() ? "" : trouble + kWayOn;
}

/// Tells an operator what to do about a log that does not continue the known one.
std::string Sequencer::way_on() const {
  return options_.keep ? kWayOn : "; if that is meant, start the service again";
}

/// Stops until it can work again; at the start, for good.
void Sequencer::fail(const std::string& why) const {
  if (!started_) throw StartError(why);
  throw StorageUnavailable(why);
}

void Sequencer::refuse(const std::string& why) {
  if (!started_) throw StartError(why);
  keep_known();
  stop_writing(why);
  throw WritingStopped(why);
}

void Sequencer::stop_writing(const std::string& why) {
  const std::string line = "writing is stopped: " + why;
  {
    const std::lock_guard lock(mutex_);
    if (!status_.refuses.empty()) return;
    status_.refuses = line;
  }
  options_.warn(line);
}

void Sequencer::keep_known() const {
  if (known_.position.value == 0 || !options_.keep) return;
  try {
    options_.keep(known_.position, known_.root);
  } catch (const std::exception& e) {
    options_.warn("what was acknowledged last cannot be kept: " + std::string(e.what()));
  }
}

void Sequencer::check_clock(Timestamp database_clock) {
  const ClockCheck::Host host = host_clock();
  const ClockCheck::Finding found = clock_.check(database_clock, host);
  {
    const std::lock_guard lock(mutex_);
    status_.clock_skew = found.skew;
  }
  if (found.worth_a_line)
    options_.warn("the database's clock minus this host's is " + seconds_text(found.skew));
  if (found.too_far_ahead && !options_.accept_clock)
    throw ClockAhead(
        "the database's clock is over an hour ahead; nothing is recorded until it is right, or the "
        "service is started with --accept-clock");
  database_clock_ = database_clock.time_since_epoch() - host.running;
}

}  // namespace writ
