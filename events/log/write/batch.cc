#include "events/log/write/batch.h"

#include <algorithm>
#include <span>
#include <stdexcept>

#include "events/database/storable_text.h"
#include "events/proof/envelope.h"
#include "events/random.h"

namespace writ {
namespace {

constexpr std::size_t kMaxDetailBytes = 4096;

/// The state in memory is not enough. Not a std::exception: that would mean that a decision failed.
struct NeedsLock {};

void check_storable(const std::string& text) {
  if (!is_storable(text)) throw std::invalid_argument("an event must be UTF-8 without U+0000");
}

}  // namespace

LookupRows look_up(Connection& connection, const std::string& sql,
                   const std::vector<std::string>& args) {
  LookupRows found;
  for (const pqxx::row& row : connection.exec_params(sql, args)) {
    auto& fields = found.emplace_back();
    for (const pqxx::field& field : row)
      fields.push_back(field.is_null() ? std::nullopt : std::optional(field.as<std::string>()));
  }
  return found;
}

std::string lock_all_sql(const std::vector<StreamKind>& kinds) {
  std::string tables;
  for (const std::string& name : tables_of(kinds)) tables += (tables.empty() ? "" : ", ") + name;
  return "BEGIN; LOCK TABLE " + tables + " IN ROW EXCLUSIVE MODE;" + kLockHead;
}

Batch::Batch(Connection& connection, const std::vector<StreamKind>& kinds, LogState& state)
    : connection_(connection), kinds_(kinds), state_(state) {}

void Batch::start(Timestamp now) { start_at(state_.head(), now); }

std::unique_ptr<Batch> Batch::successor(Timestamp now) const {
  AppendPoint end = before_;  // its tree is of no use before `adopt_head`
  if (!rows_.empty()) {
    end.position = rows_.back().state->position;
    end.leaf = rows_.back().state->leaf_hash;
    end.recorded_at = now_;
  }
  auto next = std::make_unique<Batch>(connection_, kinds_, state_);
  next->start_at(std::move(end), now);
  next->earliest_ = before_.position;
  next->latest_ = newest_;
  return next;
}

bool Batch::adopt_head() {
  AppendPoint head = state_.head();
  if (head.position != before_.position || head.leaf != before_.leaf) return false;
  after_ = before_ = std::move(head);
  return true;
}

bool Batch::decide(const std::vector<const Command*>& commands) {
  std::vector<std::string> streams = streams_of(commands);
  std::erase_if(streams, [&](const std::string& stream) { return latest_.contains(stream); });
  if (!load_cached(streams)) return false;
  for (std::string& stream : streams) {
    if (!latest_.try_emplace(stream).second) continue;
    if (!expected_absent_.contains(stream)) return false;
    assumed_absent_.push_back(std::move(stream));
  }
  try {
    decide_all(commands);
    return true;
  } catch (const NeedsLock&) {
    return false;
  }
}

/// Adds the cached ones of `streams` to `latest_`. False if the cache is at another head.
bool Batch::load_cached(const std::vector<std::string>& streams) {
  std::vector<NamedState> known;
  const Position head = state_.find_known(streams, known);
  if (head < earliest_ || head > before_.position) return false;
  for (NamedState& one : known) latest_[std::move(one.stream)] = std::move(one.latest);
  return true;
}

void Batch::decide_locked(const std::vector<const Command*>& commands,
                          const std::function<void(const StateRows&)>& check) {
  locked_ = true;
  std::vector<NamedState> known;
  StateQuery query;
  for (std::string& stream : streams_of(commands)) {
    known.clear();
    state_.find_known({stream}, known);
    if (known.empty()) query.streams.push_back(std::move(stream));
  }
  query.most_bytes = kMostLoaded;
  for (const Command* command : commands)
    if (!command->idempotency_key.empty())
      query.keys.emplace_back(command->actor, command->idempotency_key);
  const LogState::Question question = state_.ask();
  query.after = question.after;
  StateRows rows = fetch_state(connection_, query, lock_all_sql(kinds_));
  check(rows);
  for (const RememberedCommand& one : rows.remembered)
    remembered_[query.keys[one.key]] = {one.fingerprint, std::nullopt, one.command_id,
                                        one.first,       one.last,     one.created_at};
  for (const NamedState& one : rows.state.streams) latest_[one.stream] = one.latest;
  start_at(rows.state.head, rows.clock);
  state_.learn(question, std::move(rows.state));
  decide_all(commands);
}

bool Batch::commit(bool notify) {
  std::vector<NamedState> newest;
  std::vector<std::string> streams;
  for (const auto& [stream, latest] : newest_) {
    newest.push_back({stream, latest});
    streams.push_back(stream);
  }
  const auto begun = std::chrono::steady_clock::now();
  const LogState::Writing writing(state_, std::move(streams));
  try {
    if (locked_) {
      flush(rows_.size(), notify);
      connection_.exec("COMMIT");
    } else if (!writ::append(connection_, kinds_,
                             {rows_, keys_, before_, now_, false, notify, assumed_absent_},
                             after_)) {
      return false;
    }
    connection_.confirm_commit(after_.position.value);
  } catch (const ConnectionLost&) {
    state_.set_in_doubt(true);
    throw;
  }
  state_.appended(before_.position, after_, std::move(newest));
  state_.set_current_at(begun);
  return true;
}

const StreamKind& Batch::kind_of(const Command& command) const {
  const auto found = std::ranges::find(kinds_, command.kind, &StreamKind::name);
  if (found == kinds_.end())
    throw std::invalid_argument("no kind is registered as " + command.kind);
  return *found;
}

/// The streams that the commands want loaded, each once. If a command cannot name them, it alone
/// fails, when it is decided.
std::vector<std::string> Batch::streams_of(const std::vector<const Command*>& commands) {
  std::vector<std::string> streams;
  for (const Command* command : commands) {
    try {
      const StreamKind& kind = kind_of(*command);
      for (StreamName& stream : kind.load(command->body)) {
        check_storable(stream.value);
        if (kind.expects_absent && kind.expects_absent(command->body, stream))
          expected_absent_.insert(stream.value);
        streams.push_back(std::move(stream.value));
      }
    } catch (const std::exception&) {
      unloadable_[command] = std::current_exception();
    }
  }
  std::ranges::sort(streams);
  streams.erase(std::unique(streams.begin(), streams.end()), streams.end());
  return streams;
}

void Batch::start_at(AppendPoint head, Timestamp now) {
  before_ = std::move(head);
  after_ = before_;
  earliest_ = before_.position;
  next_position_ = first_position();
  now_ = std::max(now, before_.recorded_at);
}

void Batch::decide_all(const std::vector<const Command*>& commands) {
  for (const Command* command : commands) results_.push_back(decide(*command));
}

CommandResult Batch::decide(const Command& command) {
  command_ = &command;
  command_id_ = random_uuid();
  appended_.clear();
  undo_.clear();
  accepted_rows_ = rows_.size();
  savepoint_open_ = false;
  if (const auto found = unloadable_.find(&command); found != unloadable_.end())
    return found->second;
  try {
    if (auto earlier = replay(command)) return *std::move(earlier);
    Decision decision = kind_of(command).decide(command.body, *this);
    auto* const events = std::get_if<std::vector<NewEvent>>(&decision);
    if (events == nullptr || events->empty()) check_it_is_no_retry();
    if (events != nullptr) return Outcome(accept(std::move(*events)));
    take_back();
    return Outcome(std::get<Rejected>(std::move(decision)));
  } catch (const StorageUnavailable&) {
    throw;
  } catch (const StorageError&) {
    throw;
  } catch (const std::exception&) {
    // A decision that throws is a bug in one kind; the other commands of the batch continue.
    check_it_is_no_retry();
    take_back();
    return std::current_exception();
  }
}

/// A command that appends nothing is not checked against the known keys when it is written. And a
/// retry must not get a conflict with its own first attempt.
void Batch::check_it_is_no_retry() const {
  if (!locked_ && !command_->idempotency_key.empty()) throw NeedsLock();
}

std::optional<CommandResult> Batch::replay(const Command& command) {
  if (command.idempotency_key.empty()) return std::nullopt;
  const auto found = remembered_.find({command.actor, command.idempotency_key});
  if (found == remembered_.end()) return std::nullopt;
  Remembered& earlier = found->second;
  if (earlier.fingerprint != hex(command.fingerprint))
    return std::make_exception_ptr(
        IdempotencyKeyReused("the Idempotency-Key \"" + command.idempotency_key +
                             "\" belongs to another change; send a new change with a new key"));
  if (!earlier.accepted) {
    earlier.accepted = Accepted{earlier.command_id, {}, earlier.created_at, earlier.last, false};
    const pqxx::result rows = connection_.exec_params(
        "SELECT stream, version, position FROM events WHERE position BETWEEN $1 AND $2 ORDER BY "
        "position",
        {std::to_string(earlier.first.value), std::to_string(earlier.last.value)});
    for (const pqxx::row& row : rows)
      earlier.accepted->events.push_back(
          {{row[0].c_str()}, {row[1].as<std::int64_t>()}, {row[2].as<std::int64_t>()}});
  }
  Accepted again = *earlier.accepted;
  again.replayed = true;
  return Outcome(std::move(again));
}

Accepted Batch::accept(std::vector<NewEvent> events) {
  for (NewEvent& event : events) append(std::move(event));
  // If a command changes nothing, its first position is after its last.
  const Position last{next_position_.value - 1};
  const Position first{next_position_.value - static_cast<std::int64_t>(appended_.size())};
  Accepted accepted{command_id_, appended_, now_, last, false};
  if (!command_->idempotency_key.empty()) {
    keys_.push_back({command_, command_id_, first, last});
    remembered_ids_.push_back(command_id_);
    remembered_[{command_->actor, command_->idempotency_key}] = {
        hex(command_->fingerprint), accepted, command_id_, {}, {}, now_};
  }
  for (const AppendedEvent& event : appended_) {
    const Latest& latest = latest_[event.stream.value];
    command_ids_.push_back(command_id_);
    newest_[event.stream.value] = latest;
  }
  if (savepoint_open_) connection_.exec("RELEASE SAVEPOINT command");
  savepoint_open_ = false;
  return accepted;
}

void Batch::take_back() {
  if (savepoint_open_) connection_.exec("ROLLBACK TO SAVEPOINT command; RELEASE SAVEPOINT command");
  if (savepoint_open_) after_ = at_savepoint_;
  savepoint_open_ = false;
  rows_.resize(std::min(rows_.size(), accepted_rows_));
  next_position_.value -= static_cast<std::int64_t>(appended_.size());
  for (auto change = undo_.rbegin(); change != undo_.rend(); ++change) {
    if (change->second)
      latest_[change->first] = std::move(*change->second);
    else
      latest_.erase(change->first);
  }
}

void Batch::append(NewEvent event) {
  for (const std::string* text : {&event.stream.value, &event.type, &event.payload})
    check_storable(*text);
  event.detail.insert(command_->detail.begin(), command_->detail.end());
  std::size_t detail_bytes = 0;
  for (const auto& [key, value] : event.detail) {
    check_storable(key);
    check_storable(value);
    detail_bytes += key.size() + value.size();
  }
  if (detail_bytes > kMaxDetailBytes)
    throw std::invalid_argument("an event's detail must be at most 4 KiB");
  const Latest before = latest(event.stream);
  EventRow row;
  auto state = std::make_shared<StreamState>();
  state->version.value = before ? before->version.value + 1 : 1;
  state->position = next_position_;
  state->recorded_at = now_;
  state->actor = event.actor.empty() ? command_->actor : event.actor;
  row.reason = event.actor.empty() ? command_->reason : event.reason;
  state->payload = std::move(event.payload);
  row.stream = std::move(event.stream);
  row.type = std::move(event.type);
  row.salt = random_bytes(32);
  row.changed_paths = std::move(event.changed_paths);
  row.index_entries = std::move(event.index_entries);
  row.envelope = canonical_envelope(
      {before_.log_id, state->position, row.stream, state->version, row.type, now_, state->actor,
       row.reason, command_id_, command_->request_id, event.detail,
       hex(payload_hash(row.salt, state->payload)), before ? hex(before->leaf_hash) : ""});
  state->leaf_hash = leaf_hash(row.envelope);
  row.command = command_;
  row.command_id = command_id_;
  row.state = std::move(state);
  const auto [known, added] = latest_.try_emplace(row.stream.value, row.state);
  undo_.emplace_back(row.stream.value, added ? std::nullopt : std::optional(known->second));
  known->second = row.state;
  appended_.push_back({row.stream, row.state->version, row.state->position});
  ++next_position_.value;
  rows_.push_back(std::move(row));
}

Latest Batch::latest(const StreamName& stream) {
  if (const auto known = latest_.find(stream.value); known != latest_.end()) return known->second;
  if (load_cached({stream.value}) && latest_.contains(stream.value)) return latest_[stream.value];
  if (!locked_) throw NeedsLock();
  if (loaded_.stream != stream.value)
    loaded_ = fetch_state(connection_, {{stream.value}, before_.position}).state.streams.front();
  return loaded_.latest;
}

LookupRows Batch::query(const std::string& sql, const std::vector<std::string>& args) {
  if (!locked_) throw NeedsLock();
  if (!savepoint_open_) {
    if (accepted_rows_ > 0 || !keys_.empty()) flush(accepted_rows_, false);
    accepted_rows_ = 0;
    connection_.exec("SAVEPOINT command");
    savepoint_open_ = true;
    at_savepoint_ = after_;
  }
  if (!rows_.empty()) flush(rows_.size(), false);
  return look_up(connection_, sql, args);
}

void Batch::stage(std::vector<NewEvent> events) {
  for (NewEvent& event : events) append(std::move(event));
}

/// Writes the first rows, and the keys of accepted commands, in the open transaction.
void Batch::flush(std::size_t count, bool notify) {
  const std::span rows = std::span(rows_).first(count);
  const AppendPoint before = after_;
  if (!writ::append(connection_, kinds_, {rows, keys_, before, now_, true, notify}, after_))
    throw CorruptLog("the log's head is not the one that was locked");
  rows_.erase(rows_.begin(), rows_.begin() + static_cast<std::ptrdiff_t>(count));
  keys_.clear();
}

}  // namespace writ
