#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <span>
#include <stdexcept>
#include <string>
#include <vector>

#include "events/database/connection.h"
#include "projections/flyte/cursor.h"

namespace writ {

/// The log was restored, and no operator has confirmed it yet.
class MirrorSuspended : public std::runtime_error {
 public:
  MirrorSuspended()
      : std::runtime_error(
            "suspended, because the log was restored and Flyte's table may be newer; review the "
            "settings, then run `writ confirm-access`") {}
};

/// The storage keys in (`after`, `last`].
struct ScopeRange {
  std::string after = "v1::";
  std::string last = "v1:;";
};

/// Reads records and guards for the mirror. It uses the log alone, always as of one position, so
/// concurrent writes and rebuilds do not affect it.
class MirrorSource {
 public:
  explicit MirrorSource(Connection& connection);

  MirrorCursor head();
  /// Whether the log continues `cursor`; false after a confirmed restore. Throws MirrorSuspended.
  bool continues(const MirrorCursor& cursor);

  struct Changes {
    MirrorCursor head = {};
    std::set<std::string> keys = {};        ///< Whose record or guard changed.
    std::set<std::string> guard_keys = {};  ///< Whose guard changed.
    bool everything = false;                ///< The keys are unknown, or too many to list.
  };
  /// All changes up to the head, which is never inside a command. Throws MirrorSuspended.
  Changes changes_after(const MirrorCursor& cursor);

  /// The next page of keys that have a record or guard, in order; empty at the end.
  std::vector<std::string> keys(const ScopeRange& range, Position at, bool guards_only = false);

  struct Stored {
    std::string record = "{}";
    std::int64_t version = 0;
    std::optional<std::string> guard = {};
    bool erased = false;
  };
  /// The first of `keys`, up to about a mebibyte; at least one.
  std::vector<Stored> read(std::span<const std::string> keys, Position at);

 private:
  Connection& connection_;
};

}  // namespace writ
