#pragma once

#include <cstddef>
#include <string>

#include "events/event.h"
#include "schema/json/value.h"
#include "service/resources/definitions.h"

namespace writ {

// Other writers wait while a write's index rows are stored, so their number is limited.
inline constexpr std::size_t kMaxEntriesPerObject = 10'000;
inline constexpr std::size_t kMaxEntriesPerCommit = 6'000;
/// What an entry counts in `Command::bytes`, so that the largest commit fills a batch.
inline constexpr std::size_t kBatchBytesPerEntry = 700;

/// Sets the index entries of an event that turns `before` into `after`; either may be null. Returns
/// its cost in entries; those of `before`, and the event's changed paths, count a quarter.
/// `is_first`: no event of this stream can precede it in its batch. Throws NotIndexable, and
/// ResourceError if a create or update grows past `kMaxEntriesPerObject` or adds more than that.
std::size_t set_index_entries(const KnownDefinition& type, const JsonValue* before,
                              const JsonValue* after, bool is_first, NewEvent& event);

/// Whether `set_index_entries` accepts this update.
bool fits_indexes(const KnownDefinition& type, const std::string& stream, const JsonValue& before,
                  const JsonValue& after);

/// Throws ResourceError if a write costs more than `kMaxEntriesPerCommit`. The `bytes` of its
/// objects count too.
void check_commit_cost(std::size_t entries, std::size_t bytes);

/// Throws ResourceError if the evictions of one write cost too much. A single one always passes.
void check_eviction_cost(std::size_t objects, std::size_t cost);

}  // namespace writ
