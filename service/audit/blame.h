#pragma once

#include <functional>
#include <optional>
#include <vector>

#include "projections/changes/changed_paths.h"
#include "schema/settings/leaf_diff.h"
#include "service/audit/point.h"
#include "service/audit/subject.h"
#include "writ/audit/v1/audit.pb.h"

namespace writ {

/// For settings of some records, the events that last changed them, at the position of a chain;
/// nothing where there is none.
using LastChanges =
    std::function<std::vector<std::optional<EventMetadata>>(const std::vector<StreamPath>&)>;

/// For each setting in effect at the end of `chain`, and each entry of a map, the event that last
/// set it, and the values it hides in readable records. Throws
/// resource_exhausted for more than 16 MiB, because each may have a long reason.
audit::v1::BlameResponse blame_chain(const LastChanges& last_changes, const ChainAt& chain,
                                     const PathFilter& filter);

/// The same for one resource and its parts at or below `path`, a JSON Pointer. Where the log can no
/// longer tell which part of an object changed, the whole object is one part. Throws
/// resource_exhausted also for more than 10,000 parts.
audit::v1::BlameResponse blame_object(Connection& connection, const ObjectAt& object,
                                      Position position, const std::string& path);

}  // namespace writ
