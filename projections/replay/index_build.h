#pragma once

#include <map>
#include <optional>
#include <string>

#include "events/database/connection.h"
#include "events/log/stream_kind.h"
#include "projections/resources/type_indexes.h"

namespace writ {

/// Builds the rows of a type's new indexes, for all instances, beside its existing indexes. Nobody
/// waits for it. One build at a time. A build that was killed leaves rows of indexes that no
/// definition has; the next build removes them first.
class IndexBuild {
 public:
  /// Waits for other builds and blocks them while this object lives. Throws StorageUnavailable when
  /// that takes more than ten minutes.
  explicit IndexBuild(const std::string& conninfo);

  /// Removes the rows of indexes that no definition in the log has, a few thousand at a time.
  void remove_unused();

  /// Makes all rows of these indexes, which no definition in the log has yet. Returns the log's
  /// position that they are at. Throws NotIndexable naming the object, and StorageUnavailable.
  Position build(const std::string& type, const TypeIndexes& indexes);
  /// Updates them until only a few events are left.
  Position catch_up(const std::string& type, const TypeIndexes& indexes, Position done);

 private:
  Connection connection_;
  bool has_built_ = false;
};

/// For the event that activates the new indexes: the entries of all objects written since `done`,
/// by their streams. `reader` holds the log's lock. Nothing when there are too many: others would
/// wait too long.
std::optional<std::map<std::string, std::string>> last_entries(Reader& reader,
                                                               const std::string& type,
                                                               const TypeIndexes& indexes,
                                                               Position done);

}  // namespace writ
