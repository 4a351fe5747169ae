#pragma once

#include <bitset>
#include <functional>
#include <string>
#include <vector>
#include "events/database/connection.h"

namespace writ {

struct StreamKind;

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

/// Folds the events of one append into the read models, within the append's own statement. It
/// touches only the tables of the streams that it was given.
class Projector {
 public:
  explicit Projector(const std::vector<StreamKind>& kinds) : kinds_(kinds) {}

  /// The append has an event of this kind, which is one of `kinds`.
  void add_event(const StreamKind& kind);
  /// The append has index entries for this stream. Throws std::invalid_argument if it has no index.
  void add_index_entries(const std::string& stream);
  /// Every table of every kind.
  void add_all();

  bool has_index_entries() const { return indexes_.any(); }
  /// Common table expressions that each begin with a comma. They read `ends` and `entries`.
  std::string sql() const;
  /// Equal for projectors of the same kinds whose SQL is equal.
  std::string name() const;

 private:
  const std::vector<StreamKind>& kinds_;
  std::bitset<64> tables_, indexes_;  // by index in `kinds_`
};

/// The tables of all kinds that an append writes.
std::vector<std::string> tables_of(const std::vector<StreamKind>& kinds);

}  // namespace writ
