#include "schema/flyte/stored_row.h"

#include <algorithm>

#include "schema/flyte/rules.h"
#include "schema/json/protojson.h"
#include "schema/settings/prune.h"
#include "schema/settings/validate.h"

namespace writ {
namespace {

void parse_flyte_key(const std::string& key, ParsedFlyteRow& row) {
  const std::string fix = "correct the key in Flyte's table with SQL, or delete the row";
  if (std::ranges::count(key, ':') != 3) {
    row.problems.push_back({"invalid key: must be v1::DOMAIN:PROJECT", fix});
    return;
  }
  const ScopeKey scope = parse_storage_key(key);
  const flyteidl2::settings::SettingsKey message = settings_key(scope, "");
  for (const Violation& violation : validate_key(&message))
    row.problems.push_back({violation.message, fix});
  if (row.problems.empty()) row.scope = scope;
}

std::string flyte_edit_command(const std::optional<ScopeKey>& scope) {
  if (!scope) return "SQL";
  return "`flyte edit settings" + (scope->domain.empty() ? "" : " --domain " + scope->domain) +
         (scope->project.empty() ? "" : " --project " + scope->project) + "`";
}

}  // namespace

ParsedFlyteRow parse_flyte_row(const std::string& key, const std::string& data) {
  ParsedFlyteRow row;
  if (!key.starts_with("v1::")) {
    row.warnings.emplace_back(
        "skipped, because Flyte ignores keys with an organization or another format; to import "
        "it, change the key to v1::DOMAIN:PROJECT");
    return row;
  }
  parse_flyte_key(key, row);
  const std::string edit = flyte_edit_command(row.scope);
  if (data.empty()) {
    row.problems.push_back(
        {"invalid settings: must take at most 1 MiB", "shorten them with " + edit});
    return row;
  }
  const JsonRead read = read_json(data, &row.settings, JsonMode::kStored);
  if (read.error) {
    row.settings.Clear();
    row.problems.push_back({read.error->message(), "correct the column `data` with SQL"});
    return row;
  }
  // A newer Flyte may act on these, and the mirror would delete them.
  for (const std::string& field : read.unknown_fields)
    row.problems.push_back({"Writ does not know " + field + " or its value, and would lose it",
                            "upgrade Writ, or remove it from the column `data` with SQL"});
  prune(&row.settings);
  for (const auto& violations : {validate_settings(&row.settings), invalid_locations(row.settings)})
    for (const Violation& violation : violations)
      row.problems.push_back({violation.message, "correct or remove it with " + edit});
  for (const Setting* ceiling : zero_ceilings(row.settings))
    row.warnings.push_back(zero_ceiling_note(*ceiling));
  return row;
}

}  // namespace writ
