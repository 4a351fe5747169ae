#pragma once

#include <string>
#include <vector>

#include "service/resources/write/batching.h"
#include "service/resources/write/object_view.h"
#include "service/resources/write/quota.h"

namespace writ {

/// Chooses released objects until `quotas` are met: as few as possible, oldest release first.
/// Returns their streams; nothing after a cache miss, or when the search moves to another page.
/// Throws ResourceError when there are not enough.
std::optional<std::vector<std::string>> choose_evictions(const ResourceWrite& write, Quotas& quotas,
                                                         ObjectView& view, WriteReader& reader,
                                                         ResourceReads& reads,
                                                         WriteBatching& batching);

}  // namespace writ
