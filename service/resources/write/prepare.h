#pragma once

#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "events/log/stream_kind.h"
#include "projections/resources/lookup.h"
#include "schema/json/parsed_size.h"
#include "service/resources/definitions.h"
#include "service/resources/operation.h"
#include "service/resources/write/batching.h"
#include "service/resources/write/read_set.h"
#include "service/resources/write/write_reader.h"

namespace writ {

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

/// A rule needs objects that the reader has deferred. Load them and prepare again.
struct CacheMiss {};
/// The search for objects to evict has moved to another page. Prepare again with a new reader.
struct NextEvictionPage {};
using PrepareResult = std::variant<PreparedWrite, CacheMiss, NextEvictionPage>;

/// Prepares a write from what `reader` finds; the operations must have names. Each operation sees
/// those before it. Throws DefinitionChanged when the log has a newer definition of a type that is
/// written or listed, what the reader throws, and CorruptLog. Calls `reserve` before a patch or a
/// default makes an object grow.
PrepareResult prepare(const ResourceWrite& write, const Definitions& definitions,
                      WriteReader& reader, WriteBatching& batching,
                      const ReserveMemory& reserve = {});

}  // namespace writ
