#pragma once

#include <functional>
#include <vector>

#include "events/types.h"
#include "flyteidl2/settings/settings_service.pb.h"
#include "projections/settings/reader.h"
#include "schema/settings/setting.h"
#include "service/rpc/context.h"
#include "service/settings/planned_state.h"

namespace writ {

/// What a server that works with Flyte adds to writes of settings and guards.
struct WriteHooks {
  /// Waits until the mirror has the event at a position, or warns the caller. Never throws. Empty
  /// without a mirror.
  std::function<void(const RequestContext&, Position)> await_mirror = {};
  /// Settings that UpdateSettings keeps when a client omits them.
  std::vector<const Setting*> keep_omitted = {};
};

/// Copies into `record` the stored settings of `keep_omitted` that `sent` lacks. Throws
/// ConnectError if that makes the record invalid.
void keep_omitted_settings(const RequestContext& context, SettingsReader& reader,
                           const flyteidl2::settings::Settings& sent, StreamVersion expected,
                           flyteidl2::settings::SettingsRecord* record);

/// Warns of values that Flyte would refuse or, with a mirror, misread.
void warn_of_flyte_values(const RequestContext& context, const ChangeSet& set);

/// With a mirror, throws ConnectError for the `mirror_violations` of a changed scope.
void check_for_mirror(const WriteHooks* hooks, const ScopeKey& key, PlannedState& state);

/// Calls `await_mirror` if the command changed a record or guard.
void await_mirrored(const RequestContext& context, const Accepted& accepted);

}  // namespace writ
