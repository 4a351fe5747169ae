#pragma once

#include <any>
#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "events/database/connection.h"
#include "events/event.h"
#include "events/types.h"

namespace writ {

struct EventInHistory;  // events/log/history.h
namespace audit::v1 {
class Change;  // writ/audit/v1/audit.pb.h
}

/// The newest event of a stream, as decisions and reads see it. Never changes.
struct StreamState {
  StreamVersion version;
  Position position;
  Timestamp recorded_at;
  std::string actor;
  std::string payload;
  Digest leaf_hash;
};

/// Null when the stream has no event.
using Latest = std::shared_ptr<const StreamState>;

/// Rows of a look-up; NULL is empty.
using LookupRows = std::vector<std::vector<std::optional<std::string>>>;

/// Runs one SELECT with text parameters $1, $2 ….
LookupRows look_up(Connection& connection, const std::string& sql,
                   const std::vector<std::string>& args);

/// Answers a decision's questions, as of this command: it sees the effects of earlier commands of
/// the batch and what this command has staged. In tests it reads memory, in production the open
/// transaction.
class Reader {
 public:
  virtual ~Reader() = default;

  /// The newest event of `stream`.
  virtual Latest latest(const StreamName& stream) = 0;

  /// Rows of one SELECT over the read models, with text parameters $1, $2 …. Everything accepted
  /// and staged so far is written first, so that the rows show it.
  virtual LookupRows query(const std::string& sql, const std::vector<std::string>& args) = 0;

  /// Makes the events of one operation visible to the next operation of the same command. If the
  /// command is rejected later, all of them are undone.
  virtual void stage(std::vector<NewEvent> events) = 0;
};

/// The command is refused and leaves no event. `why` is a type of the kind's own.
struct Rejected {
  std::any why;
};

/// A kind's decision about a command: the events to append after the staged ones, or a rejection.
using Decision = std::variant<std::vector<NewEvent>, Rejected>;

/// A read model kept in the append's own transaction: a table with one row a stream. Its columns
/// are id (the position of the stream's first event), key (the stream's name without its prefix, in
/// the order of bytes), data (the payload), version, created_at, updated_at, and others.
struct InlineProjection {
  std::string name;  ///< Of its table, and its row in `projections`.
  int version;       ///< Raised when the fold changes; a rebuild records it.

  /// The two parts of an INSERT … SELECT statement without parameters. The first makes the rows, up
  /// to FROM. The second follows the source: it selects the streams and says what happens to older
  /// rows. The source has a row for each stream with new events: stream; first_position and
  /// first_recorded_at of the first event; position, version, type, recorded_at and payload of the
  /// last. The write path, rebuild and verify run these same texts.
  std::string rows_sql;
  std::string onto_sql;

  /// Optional, for the write path: an UPDATE statement up to FROM, for the rows that exist. Its
  /// source `newer` has the columns above.
  std::string update_sql = {};
};

/// The statement that folds the events of the positions `first` to `last`, each a parameter such as
/// `$1`.
std::string fold_of_log(const InlineProjection& projection, const std::string& first,
                        const std::string& last);

/// A table of totals over the rows of a kind's projection.
struct KindTotals {
  std::string name;
  /// Common table expressions that each begin with a comma. They read `ends`, as a fold does, and
  /// see the projection's rows as they were before.
  std::string sql;
  std::string again_sql;  ///< Statements that rebuild the table from the projection.
};

/// Recomputes the index entries of streams, by the definitions in the log when this object was
/// made.
struct IndexMaker {
  /// The `index_entries` of NewEvent for a stream whose last event has this payload.
  std::function<std::string(const std::string& stream, const std::string& payload)> entries;
  std::vector<std::string> made;      ///< The indexes that it knows how to make.
  std::vector<std::string> others;    ///< Others that the log mentions.
  std::vector<std::string> left_out;  ///< What they belong to, for people.
};

/// Indexes that SQL cannot compute from events, because the kind's own code decides what is in
/// them. They share a table with the columns key, as in the kind's projection, index, and others.
/// The projection also needs a column bytes, the size of its payload.
struct KindIndex {
  std::string name;  ///< Of the table.
  /// Common table expressions that each begin with a comma. They read `entries`, which has a row
  /// (stream, content) for each stream that events have `index_entries` for, and set the stream's
  /// rows in the indexes that `content` names.
  std::string sql;
  /// By what the open transaction reads in the log. For rebuild and verify.
  std::function<IndexMaker(Connection&)> maker;
};

/// Who may read the history of a stream.
struct HistoryReaders {
  std::string scope = "*";  ///< Where the role is needed: `*`, `domain/project` or `ns:namespace`.
  std::string instance;     ///< Whose callers alone see it; "" for all.
};

/// How the history of a kind's streams is told. All functions are pure; an empty one adds nothing.
struct KindHistory {
  std::function<HistoryReaders(const std::string& stream)> readers = {};

  /// Sets what the stream is about.
  std::function<void(const std::string& stream, audit::v1::Change* change)> name = {};

  /// Adds what an event changed. The event's content is there, and that of the one before it unless
  /// it is the first. Throws CorruptLog.
  std::function<void(const EventInHistory& one, audit::v1::Change* change)> tell = {};

  /// The event's rows in the index `changed_paths`. Content may have been erased. What is written
  /// together with an event must be the same rows. Throws CorruptLog.
  std::function<std::vector<std::string>(const EventInHistory& one)> changed_paths = {};
};

/// A kind of streams, such as settings. It holds everything the log needs to know about them;
/// nothing else reads their payloads. tools/client/kinds.h lists the kinds.
struct StreamKind {
  std::string name;  ///< Named by the commands it decides.
  /// Its streams: those that begin so, or the one of this name if it does not end in a slash. "":
  /// it writes to those of others.
  std::string stream_prefix;
  std::vector<std::string> event_types;  ///< Its streams may have only these.

  /// The streams to load together before `decide`; others are looked up one by one.
  std::function<std::vector<StreamName>(const std::any& body)> load;

  /// Decides one command. Pure except for `reader`; may be called again with the same body.
  std::function<Decision(const std::any& body, Reader& reader)> decide;

  std::optional<InlineProjection> project;
  std::optional<KindTotals> totals = {};
  std::optional<KindIndex> index = {};

  /// Describes the first difference between two payloads, for people; "" when it cannot tell.
  std::function<std::string(const std::string& one, const std::string& other)> difference = {};

  KindHistory history = {};
};

/// The kind that a stream belongs to; null when no kind fits.
const StreamKind* find_kind(const std::vector<StreamKind>& kinds, std::string_view stream);
/// The same for an event. Throws CorruptLog when this program does not know its stream or type.
const StreamKind& kind_of(const std::vector<StreamKind>& kinds, Position position,
                          std::string_view stream, std::string_view type);

/// The tables of all kinds that an append writes.
std::vector<std::string> tables_of(const std::vector<StreamKind>& kinds);

inline constexpr std::size_t kMaxActorBytes = 256;
inline constexpr std::size_t kMaxReasonBytes = 4096;

/// A request to change something, as the sequencer accepts it.
struct Command {
  std::string kind;
  std::any body;                ///< What the kind's functions understand.
  std::size_t bytes = 0;        ///< About how much memory and payload it takes.
  std::string actor;            ///< At most 256 bytes, never empty.
  std::string reason;           ///< At most 4 KiB.
  std::string request_id;       ///< At most 128 bytes.
  std::string idempotency_key;  ///< "" for none, else at most 128 bytes.
  std::string fingerprint;      ///< 32 bytes that tell this command from others under the same key.
  std::chrono::steady_clock::time_point deadline = std::chrono::steady_clock::time_point::max();
};

/// One event that a command appended.
struct AppendedEvent {
  StreamName stream;
  StreamVersion version;
  Position position;
};

/// The command is in the log, durably.
struct Accepted {
  std::string command_id;  ///< UUID.
  std::vector<AppendedEvent> events;
  Timestamp recorded_at;
  Position position;      ///< The log's end for it: its last event, or the one before it.
  bool replayed = false;  ///< An earlier command with the same idempotency key did it.
};

/// The outcome of a command.
using Outcome = std::variant<Accepted, Rejected>;

}  // namespace writ
