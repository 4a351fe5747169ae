#pragma once

#include <string>
#include <vector>

#include "service/resources/batching.h"
#include "service/resources/object_view.h"
#include "service/resources/quota.h"

namespace writ {

/// Chooses released objects until `quotas` are met: as few as possible, oldest release first.
/// Returns their streams. Throws ResourceError when there are not enough, NotAtHand, and
/// NextEvictionPage.
std::vector<std::string> choose_evictions(const ResourceWrite& write, Quotas& quotas,
                                          ObjectView& view, Reader& reader, ResourceReads& reads,
                                          WriteBatching& batching);

}  // namespace writ
