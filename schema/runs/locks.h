#pragma once

#include <string>

#include "flyteidl2/core/tasks.pb.h"
#include "flyteidl2/task/run.pb.h"
#include "schema/runs/explained.h"
#include "schema/runs/resolved.h"

namespace writ {

/// Replaces the run's own values of locked settings with the effective ones. Empty fields are left
/// to be filled in, and resource ceilings apply with or without a lock.
void enforce_locks(const ResolvedSettings& resolved, flyteidl2::task::RunSpec* run,
                   Explained* explained);

/// The same for the fields in which a task can overrule its run.
void enforce_locks(const ResolvedSettings& resolved, const std::string& path,
                   flyteidl2::core::TaskTemplate* task, Explained* explained);

}  // namespace writ
