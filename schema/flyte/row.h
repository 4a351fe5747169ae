#pragma once

#include <span>
#include <string>

#include "schema/settings/resolve.h"

namespace writ {

struct FlyteRow {
  flyteidl2::settings::Settings settings;
  bool adjusted = false;  ///< It may differ from the record.
  std::string note = {};  ///< Where Flyte's result will differ from Writ's; "" if nowhere.
};

/// The row for the last scope of `chain`, which must have a record. Flyte knows no locks or
/// exceptions, so the row is made to yield Writ's effective values when it is merged over
/// `rows_above`, the rows of the broader scopes.
FlyteRow flyte_row(ScopeChain chain, std::span<const flyteidl2::settings::Settings> rows_above,
                   Instant now);

}  // namespace writ
