#pragma once

#include <optional>
#include <string>
#include <vector>

#include "schema/formats/quantity.h"
#include "schema/settings/resolve.h"
#include "schema/settings/setting.h"
#include "schema/settings/violation.h"

namespace writ {

/// The value of a `task_resource.max.*` setting; nothing without one, and for other settings.
std::optional<Quantity> ceiling_in(const Setting& setting,
                                   const flyteidl2::settings::Settings* settings);

/// The ceilings that are 0, which Flyte treats as unlimited.
std::vector<const Setting*> zero_ceilings(const flyteidl2::settings::Settings& settings);
std::string zero_ceiling_note(const Setting& ceiling);

/// The storage locations that lack a scheme or bucket, which Flyte refuses.
std::vector<Violation> invalid_locations(const flyteidl2::settings::Settings& settings);

/// Whether this very level locks the setting.
bool level_locks(const ChainLevel& level, const Setting& setting);

/// What a mirror forbids in a change of the last scope of `after`: a new invalid location, and a
/// new ceiling of 0 in or below a lock. What `before` already had is accepted.
std::vector<Violation> mirror_violations(const ChainLevel& before, ScopeChain after);

}  // namespace writ
