#include "tools/client/in_effect.h"

#include <algorithm>
#include <iostream>
#include <map>

#include "schema/settings/merge.h"
#include "schema/settings/setting.h"
#include "tools/client/scope_name.h"
#include "tools/client/setting_value.h"
#include "tools/terminal/printable.h"
#include "writ/schema/v1/rules.pb.h"

namespace writ::client {
namespace {

namespace fs = flyteidl2::settings;
using Levels = std::vector<fs::SettingsRecord>;
using Entries = std::vector<LeafEntry>;

/// The paths with a value; for a map its entries.
Entries values_of(const fs::Settings& settings) {
  Entries entries = leaf_entries(settings);
  std::erase_if(entries, [](const LeafEntry& entry) {
    const bool is_map = entry.path == entry.leaf && find_setting(entry.leaf)->shape.is_string_map();
    return is_map || entry.value.state() != fs::SETTING_STATE_VALUE;
  });
  return entries;
}

/// `8 from production`, or with paths `labels["team"]: ml from instance and 2 more`.
std::string list_of(const Entries& entries, const Levels& levels, bool with_paths) {
  constexpr std::size_t kMostListed = 5;
  std::string list;
  for (std::size_t i = 0; i < std::min(entries.size(), kMostListed); ++i) {
    const fs::SettingsRecord* origin = origin_of(levels, entries[i]);
    if (i > 0) list += ", ";
    if (with_paths) list += printable(entries[i].path) + ": ";
    list += shown(entries[i].value);
    if (origin != nullptr) list += " from " + scope_name(origin->key());
  }
  if (entries.size() > kMostListed)
    list += " and " + std::to_string(entries.size() - kMostListed) + " more";
  return list;
}

bool is_ceiling(const Setting& setting) {
  return setting.steps.size() > 1 && !setting.steps[setting.steps.size() - 2]
                                          ->options()
                                          .GetExtension(schema::v1::rules)
                                          .upper_bound_of()
                                          .empty();
}

}  // namespace

fs::Settings effective_of(const Levels& levels) {
  std::vector<Level> chain;
  for (std::size_t i = 0; i < levels.size(); ++i)
    chain.push_back({static_cast<Scope>(i), &levels[i].settings()});
  return merge(chain);
}

const fs::SettingsRecord* origin_of(const Levels& levels, const LeafEntry& entry) {
  const fs::SettingsRecord* origin = nullptr;
  for (const fs::SettingsRecord& level : levels)
    for (const LeafEntry& own : leaf_entries(level.settings()))
      if (own.path == entry.path) origin = &level;
  return origin;
}

void tell_what_is_in_effect(const Levels& levels, const fs::Settings& written, Output output) {
  const auto tell = [&](const std::string& line) {
    if (output == Output::kTable)
      std::cout << line << "\n";
    else
      std::cerr << "writ: " << line << "\n";
  };
  const fs::SettingsRecord& own = levels.back();
  const std::string scope = scope_name(own.key()), flags = scope_flags(own.key());
  Levels above(levels.begin(), levels.end() - 1), now = above;
  *now.emplace_back(own).mutable_settings() = written;

  std::map<std::string, Entries> inherited;  // by leaf
  for (LeafEntry& entry : values_of(effective_of(above)))
    inherited[entry.leaf].push_back(std::move(entry));
  for (const Setting& setting : all_settings()) {
    const bool taken_back = setting.state_in(written) == fs::SETTING_STATE_UNSET &&
                            setting.state_in(own.settings()) != fs::SETTING_STATE_UNSET;
    if (!taken_back || !inherited.contains(setting.path)) continue;
    tell("no " + setting.path + " at " + scope + " now" +
         (is_ceiling(setting) ? ", so nothing limits it" : "") + "; `writ inherit" + flags + " " +
         setting.path + "` restores " +
         list_of(inherited[setting.path], above, setting.shape.is_string_map()));
  }

  const auto says = [](const Entries& entries, const LeafEntry& wanted) {
    return std::ranges::any_of(entries, [&](const LeafEntry& one) {
      return one.path == wanted.path && shown(one.value) == shown(wanted.value);
    });
  };
  const Entries before = values_of(effective_of(levels)), said = values_of(written);
  Entries back = values_of(effective_of(now));
  std::erase_if(back, [&](const LeafEntry& one) { return says(before, one) || says(said, one); });
  if (!back.empty())
    tell("in effect at " + scope + " now: " + list_of(back, above, true) + "; `writ revert" +
         flags + " --to-version " + std::to_string(own.version()) + "` goes back");
}

}  // namespace writ::client
