#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "flyteidl2/core/tasks.pb.h"
#include "flyteidl2/task/run.pb.h"
#include "schema/runs/explained.h"
#include "schema/runs/resolved.h"
#include "schema/runs/resource_rules.h"
#include "schema/settings/merge.h"

namespace writ {

/// How many tasks one run may have with it.
inline constexpr std::size_t kMostTasks = 500;

using TaskTemplates = google::protobuf::RepeatedPtrField<flyteidl2::core::TaskTemplate>;

/// The settings in effect at the end of a chain, broadest first, prepared for any number of runs.
/// Depends only on the chain, and keeps no reference to it. Immutable; must not move.
struct ReadySettings {
  ReadySettings(ScopeChain chain, Resolution resolution)
      : resolved(chain, std::move(resolution)), rules(resource_rules(resolved, &warnings)) {}

  std::vector<std::string> warnings;  ///< About the settings themselves; part of every answer.
  const ResolvedSettings resolved;
  const ResourceRules rules;
};

/// Applies settings to a run and its tasks, by the rules of schema/runs/README.md. The caller's own
/// values win, except over locks and the ceilings of `task_resource.max`. Depends only on its
/// arguments; applying it again changes nothing.
///
/// When the result has violations, do not use the run and the tasks. The changes are allocated on
/// `arena`, if there is one. Throws what `keep_going` throws.
Explained apply_settings(const ReadySettings& settings, flyteidl2::task::RunSpec* run,
                         TaskTemplates* tasks, google::protobuf::Arena* arena = nullptr,
                         KeepGoing keep_going = {});

/// The same, for a chain without guards that is used once.
Explained apply_settings(const std::vector<Level>& chain, flyteidl2::task::RunSpec* run,
                         TaskTemplates* tasks, google::protobuf::Arena* arena = nullptr);

}  // namespace writ
