#pragma once

#include <cstdint>
#include <optional>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "events/database/connection.h"
#include "projections/flyte/cursor.h"

namespace writ {

/// The phases of a mirror, in order. Stored in Flyte's database, and frozen.
inline constexpr char kMirrorImporting[] = "importing";  ///< Nobody writes the table.
inline constexpr char kMirrorImported[] = "imported";    ///< A server is to write all rows.
inline constexpr char kMirrorActive[] = "active";
inline constexpr char kMirrorDetaching[] = "detaching";  ///< The same, without exceptions.
inline constexpr char kMirrorDetached[] = "detached";    ///< The trigger may be dropped.

struct MirrorState {
  std::string phase = {};  ///< "" if the table is not attached to a log.
  std::string log_id = {};
  MirrorCursor cursor = {};
  bool guarded = false;           ///< The trigger exists and is enabled.
  std::int64_t repaired = 0;      ///< Rows that had drifted, since the import.
  std::int64_t foreign_rows = 0;  ///< Never imported, and so left alone.
  std::int64_t inexact_rows = 0;  ///< Flyte reads them differently from Writ.
  std::optional<Timestamp> reconciled_at = {};
};

struct MirroredRow {
  std::string key;
  std::string data;
  std::int64_t version = 0;
  std::string note;  ///< How Flyte's reading differs from Writ's; "" if it does not.
};

/// An import or a detach has changed the state since it was read. Nothing was written.
class MirrorStateChanged : public std::runtime_error {
 public:
  MirrorStateChanged() : std::runtime_error("the state of the mirror has changed") {}
};

/// Flyte's table `settings`, with the two tables that Writ keeps beside it: `writ_mirror` for the
/// phase and cursor, and `writ_mirror_rows` for the keys that Writ owns.
class FlyteTable {
 public:
  /// Sets up a session of Flyte's database. Throws StartError if the table is not there.
  explicit FlyteTable(Connection& connection);

  MirrorState state();
  /// Keys and notes of the first foreign and inexact rows.
  std::vector<std::pair<std::string, std::string>> findings(std::size_t limit);

  /// Updates one row and the cursor in one statement. False if that is not enough, as for a new
  /// row; then nothing is written.
  bool try_update(const MirroredRow& row, Position from, const MirrorCursor& to);

  /// Opens a transaction, if the phase and position are still those of `expected`. Throws
  /// MirrorStateChanged otherwise. All below needs that transaction.
  void begin(const MirrorState& expected);
  void commit() { connection_.exec("COMMIT"); }
  void move(const std::string& phase, const MirrorCursor& to);
  /// Writes the rows that differ, except foreign ones, and returns their keys.
  std::vector<std::string> write(const std::vector<MirroredRow>& rows);
  /// Deletes Writ's rows in (`after`, `last`] that are not in `keep`, and returns their number.
  std::size_t remove_others(const std::string& after, const std::string& last,
                            const std::vector<std::string>& keep);
  void count_repairs(std::size_t rows);
  /// Ends a comparison of all rows by listing the foreign ones.
  void finish_reconcile();

 private:
  Connection& connection_;
};

}  // namespace writ
