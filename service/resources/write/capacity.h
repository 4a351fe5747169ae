#pragma once

#include <chrono>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "projections/resources/lookup.h"
#include "schema/resources/limits.h"
#include "service/resources/operation.h"
#include "service/resources/write/object_view.h"

namespace writ {

/// The totals of each type a short time ago. Far from a limit, they are exact enough.
struct RecentTotals {
  std::chrono::steady_clock::time_point read_at;
  std::map<std::string, TypeTotals> types;
};

/// One object as a write leaves it.
struct ChangedSize {
  const KnownDefinition* type;
  std::int64_t bytes = 0;                      ///< 0: it is gone.
  std::int64_t status_before = 0, status = 0;  ///< See status_bytes.
};

/// How many bytes of an object's text are due to its status.
std::int64_t status_bytes(const JsonValue& object);

/// Finds out whether a write fits into the limits, by its net effect. Returns the streams of the
/// objects that must be deleted for it: as few as possible, those released first before others.
/// Nothing while the search is unfinished. Throws ResourceError when there are not enough. A write
/// that adds nothing always fits. A status has a small allowance, so that an object can finish at a
/// full quota.
std::optional<std::vector<std::string>> make_room(const ResourceWrite& write,
                                                  const std::map<std::string, ChangedSize>& changed,
                                                  ObjectView& view, WriteReader& reader,
                                                  ResourceReads& reads, WriteBatching& batching);

}  // namespace writ
