#include "schema/settings/validate.h"

#include <utility>

#include "schema/json/protojson.h"
#include "schema/settings/key_rules.h"
#include "schema/settings/leaf.h"
#include "schema/settings/leaf_rules.h"
#include "schema/settings/map_rules.h"
#include "schema/settings/nul_rule.h"
#include "schema/settings/number_rules.h"
#include "schema/settings/prune.h"
#include "schema/settings/text_rules.h"
#include "writ/schema/v1/rules.pb.h"

namespace writ {
namespace {

namespace st = flyteidl2::settings;

void check_states(const std::vector<Leaf>& leaves, Violations* violations) {
  for (const Leaf& leaf : leaves) {
    if (st::SettingState_IsValid(leaf.state())) continue;
    const std::string path = leaf.path + ".state";
    violations->push_back({path, "invalid " + path + " " + std::to_string(leaf.state())});
  }
}

/// The limit applies to the stored text: the JSON of the pruned settings.
void check_record_size(const st::Settings& settings, Violations* violations) {
  const std::size_t limit =
      settings.GetDescriptor()->options().GetExtension(schema::v1::message_rules).max_bytes();
  // Most records are far below the limit, so this makes no JSON for them. JSON takes at most six
  // bytes for each byte of a string, plus the names of fields and states.
  if (8 * settings.ByteSizeLong() + 8192 <= limit) return;
  st::Settings pruned = settings;
  prune(&pruned);
  const std::size_t size = write_json(pruned).size();
  if (!is_above_limit(size, limit)) return;
  violations->push_back({"settings", "invalid settings: must take at most " +
                                         std::to_string(limit) + " bytes as JSON, takes " +
                                         std::to_string(size)});
}

}  // namespace

std::vector<Violation> validate_key(const st::SettingsKey* key) {
  if (!key) return {{"key", "key is required"}};
  Violations violations;
  check_key(*key, &violations);
  return std::move(violations).take();
}

std::vector<Violation> validate_settings(const st::Settings* settings) {
  return validate_settings(settings, settings ? LeafList(*settings).leaves : std::vector<Leaf>());
}

std::vector<Violation> validate_settings(const st::Settings* settings,
                                         const std::vector<Leaf>& leaves) {
  if (!settings) return {{"settings", "settings is required"}};
  Violations violations;
  check_nul(*settings, leaves, &violations);
  check_states(leaves, &violations);
  check_integers(leaves, &violations);
  check_quantities(leaves, &violations);
  check_enum_options(leaves, &violations);
  check_not_negative(leaves, &violations);
  check_upper_bounds(leaves, &violations);
  check_map_entries(leaves, &violations);
  check_texts(leaves, &violations);
  check_map_sizes(leaves, &violations);
  // Settings that break another rule are refused anyway.
  if (violations.empty()) check_record_size(*settings, &violations);
  return std::move(violations).take();
}

}  // namespace writ
