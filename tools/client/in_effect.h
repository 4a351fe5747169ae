#pragma once

#include <vector>

#include "flyteidl2/settings/settings_service.pb.h"
#include "schema/settings/leaf_diff.h"
#include "tools/client/options.h"

namespace writ::client {

/// The settings in effect at the end of a chain of records, broadest first.
flyteidl2::settings::Settings effective_of(
    const std::vector<flyteidl2::settings::SettingsRecord>& levels);

/// The narrowest scope that has this entry of the map, or a state for the leaf; null when there is
/// none.
const flyteidl2::settings::SettingsRecord* origin_of(
    const std::vector<flyteidl2::settings::SettingsRecord>& levels, const LeafEntry& entry);

/// Call it after a write. If a setting in effect differs from what was written, because broader
/// scopes also count, it prints that and how to go back. `levels` is the chain before the write,
/// the scope's own record last; `written` is that record's new content.
void tell_what_is_in_effect(const std::vector<flyteidl2::settings::SettingsRecord>& levels,
                            const flyteidl2::settings::Settings& written, Output output);

}  // namespace writ::client
