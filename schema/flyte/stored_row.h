#pragma once

#include <optional>
#include <string>
#include <vector>

#include "flyteidl2/settings/settings_definition.pb.h"
#include "schema/settings/scope.h"

namespace writ {

struct FlyteRowProblem {
  std::string message;
  std::string fix;
};

struct ParsedFlyteRow {
  std::optional<ScopeKey> scope;           ///< Nothing if the key is invalid, or Flyte ignores it.
  flyteidl2::settings::Settings settings;  ///< Pruned.
  std::vector<FlyteRowProblem> problems;   ///< Any one prevents an import.
  std::vector<std::string> warnings;
};

/// Reads a row that Flyte stored, and checks it by Writ's stricter rules. Empty `data` stands for
/// a row that was too large to fetch.
ParsedFlyteRow parse_flyte_row(const std::string& key, const std::string& data);

}  // namespace writ
