#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "events/log/stream_kind.h"
#include "projections/resources/lookup.h"
#include "schema/json/parsed_size.h"
#include "service/resources/batching.h"
#include "service/resources/definitions.h"
#include "service/resources/operation.h"

namespace writ {

/// Everything that a write was prepared with. As long as none of it has changed, the write is
/// correct.
struct ResourceReads {
  std::map<std::string, Position> streams;  ///< Of their last events; 0: none.
  std::map<std::string, Position> types;    ///< The same of types, where objects were listed.
  /// What the objects that are deleted own.
  struct Owned {
    std::string instance;
    std::vector<std::string> by;  ///< Uids; none: nothing was looked for.
    OwnedResources found;
  } owned;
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

/// A prepared write: everything needed to append it, made where nobody else waits.
struct PreparedWrite {
  std::vector<NewEvent> events;
  /// For each operation; `position` is the one before the write, 0 for a new object.
  std::vector<ResourceResult> results;
  /// For each operation, the latest event of its object at that point, which gets the new position.
  std::vector<std::optional<std::size_t>> events_of;
  std::optional<ResourceError> refusal;  ///< Instead of all that.
  /// An object that is deleted waits for what it owns, which is more than one write can end.
  bool unfinished = false;
  bool dependent_refused = false;  ///< A rule keeps a dependent of a deleted object.
  std::size_t index_cost = 0;      ///< See index_cost.h.
  ResourceReads reads;
};

/// Thrown by a Reader that has not loaded a stream; it has noted that it is needed.
struct NotAtHand {};

/// Prepares a write from what `reader` finds; the operations must have names. Each operation sees
/// those before it. If the reader throws NotAtHand, the other operations are still processed, to
/// find out what else must be loaded; then ignore the result. Throws DefinitionChanged when the log
/// has a newer definition of a type that is written or listed, what the reader throws otherwise,
/// NextEvictionPage and CorruptLog. Calls `reserve` before a patch or a default makes an object
/// grow.
PreparedWrite prepare(const ResourceWrite& write, const Definitions& definitions, Reader& reader,
                      WriteBatching& batching, const ReserveMemory& reserve = {});

/// The object of each operation, with generated names.
std::vector<ResourceName> names_of(const ResourceWrite& write);
/// The streams that a write always reads.
std::vector<std::string> streams_of(const ResourceWrite& write);

}  // namespace writ
