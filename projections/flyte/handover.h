#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "events/database/connection.h"
#include "projections/flyte/table.h"

namespace writ {

/// A row as Flyte stored it.
struct FlyteStoredRow {
  std::string key;
  std::string data;  ///< "" if it is too large to be a record.
  std::int64_t version = 0;
  std::string updated_at;  ///< RFC 3339.
  bool owned = false;      ///< The mirror writes it already.
};

/// Moves Flyte's table between Flyte and Writ: the database side of import and detach. Only one
/// exists for a table at a time.
class FlyteHandover {
 public:
  /// Throws ConnectionLost, and StartError if the table is missing, the role lacks rights, or
  /// another import or detach is running.
  explicit FlyteHandover(const std::string& url);

  MirrorState state() { return table_.state(); }
  std::int64_t count_rows();
  /// Visits the rows of one snapshot: the instance first, and each domain before its projects.
  void for_each_row(const std::function<void(const FlyteStoredRow&)>& visit);

  /// Installs or restores the trigger. No write of Flyte commits after it returns.
  void attach(const std::string& log_id);
  /// Gives all rows to the mirror. `head` includes the import's events.
  void finish_import(const MirrorCursor& head);
  /// False if the phase is not `from`. Waits for a server's open transaction.
  bool change_phase(const std::string& from, const std::string& to);
  /// Removes all that Writ added to the database. The rows stay.
  void release();

 private:
  Connection connection_;
  FlyteTable table_;
};

}  // namespace writ
