#pragma once

#include <vector>

#include "flyteidl2/settings/settings_definition.pb.h"
#include "schema/settings/violation.h"

namespace writ {

struct Leaf;

/// Checks that there is a key, that a project has a domain, and that each segment is well-formed,
/// in this order. Returns every violation; show the first one. `key` may be null (absent).
std::vector<Violation> validate_key(const flyteidl2::settings::SettingsKey* key);

/// Checks the settings of a write, before pruning. Returns the violations, limited by `Violations`,
/// in the order of the checks, within a check in field-number order; show the first one. The order
/// is part of the contract: it is written out in validate.cc, and each rule is in the file of that
/// name. `settings` may be null (absent).
///
/// The options of the fields define what is allowed (writ/schema/v1/rules.proto). A leaf is checked
/// only when its state is VALUE; U+0000 is refused everywhere.
std::vector<Violation> validate_settings(const flyteidl2::settings::Settings* settings);
/// The same, given its leaves.
std::vector<Violation> validate_settings(const flyteidl2::settings::Settings* settings,
                                         const std::vector<Leaf>& leaves);

}  // namespace writ
