#pragma once

#include <map>
#include <string>
#include <vector>

#include "projections/resources/dependents.h"
#include "projections/resources/released.h"

namespace writ {

/// Everything that a write was prepared with. As long as none of it has changed, the write is
/// correct.
struct ResourceReads {
  std::map<std::string, Position> streams;  ///< Of their last events; 0: none.
  std::map<std::string, Position> types;    ///< The same of types, where objects were listed.
  /// What the objects that are deleted or adopted own.
  struct Owned {
    std::string instance;
    std::vector<std::string> by;  ///< Uids.
    OwnedResources found;
  };
  std::vector<Owned> owned;
  /// Owners whose terminating dependents were looked for, and when.
  struct Foreground {
    std::vector<std::string> uids;
    Position as_of;
  } foreground;
  /// The evicted objects, to which nothing may refer.
  struct Evicted {
    std::string instance;
    std::vector<IndexOfType> referring;
    std::vector<std::string> uids;
  } evicted;

  /// A type may be read at several moments: the first one counts.
  void note_type(const std::string& type, Position position);
  bool are_true(Reader& reader) const;
};

}  // namespace writ
