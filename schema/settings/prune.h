#pragma once

#include "flyteidl2/settings/settings_definition.pb.h"

namespace writ {

/// Brings `settings` into the stored form: removes every INHERIT leaf (whatever its value),
/// `scope_level`, the value of UNSET leaves and unknown fields, then every empty message. Pruning
/// twice changes nothing more.
void prune(flyteidl2::settings::Settings* settings);

}  // namespace writ
