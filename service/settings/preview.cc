#include "service/settings/preview.h"

#include <algorithm>

#include "schema/settings/leaf_diff.h"

namespace writ {
namespace {

using audit::v1::LeafChange;
using audit::v1::LeafValue;
using flyteidl2::settings::Settings;
using settings::v1::PreviewedScope;

constexpr std::size_t kMostNamed = 20;     // scopes of a setting
constexpr std::size_t kMostInAll = 4'000;  // of all settings

/// The value at a path; for a missing entry of a map, the state of the map.
LeafValue value_at(const std::vector<LeafEntry>& entries, const std::string& path) {
  LeafValue of_leaf;
  for (const LeafEntry& entry : entries) {
    if (entry.path == path) return entry.value;
    if (entry.path == leaf_of_path(path)) of_leaf = entry.value;
  }
  return of_leaf;
}

}  // namespace

Preview::Preview(const flyteidl2::settings::SettingsKey& key, ChainState chain,
                 const Settings& after)
    : org_(key.org()), chain_(std::move(chain)), after_(after) {
  if (chain_.back().record) before_ = chain_.back().record->settings;
  for (LeafChange& leaf : diff_settings(before_, after_)) {
    omit_large_values(&leaf);
    *response_.add_written() = std::move(leaf);
  }
  const ScopeKey scope = scope_key(key);
  for (LeafChange& leaf :
       diff_settings(in_effect(before_, scope, nullptr), in_effect(after_, scope, nullptr))) {
    const Setting* const setting = find_setting(std::string(leaf_of_path(leaf.path())));
    if (changed_.empty() || changed_.back() != setting) changed_.push_back(setting);
    omit_large_values(&leaf);
    *response_.add_in_effect()->mutable_change() = std::move(leaf);
  }
  const auto leaves = static_cast<std::size_t>(std::max(response_.in_effect_size(), 1));
  most_named_ = std::min(kMostNamed, kMostInAll / leaves);
}

Settings Preview::in_effect(const Settings& changed, const ScopeKey& key,
                            const ScopeState* below) const {
  ChainState chain = chain_;
  if (below != nullptr) {
    if (key.scope() == Scope::kProject && chain_.size() == 1)
      chain.push_back(domain_.domain == key.domain ? domain_state_ : ScopeState());
    chain.push_back(*below);
  }
  std::vector<ChainLevel> levels = levels_of(chain);
  levels[chain_.size() - 1].settings = &changed;
  return resolve(levels, now_).settings;
}

bool Preview::has_a_say(const ScopeState& state) const {
  return state.guard || (state.record && std::ranges::any_of(changed_, [&](const Setting* setting) {
                           return setting->find_in(state.record->settings) != nullptr;
                         }));
}

void Preview::add_below(const ScopeKey& key, const ScopeState& state) {
  if (key.scope() == Scope::kDomain) {
    domain_ = key;
    domain_state_ = state;
  }
  // Most scopes do not set any of the changed settings, and need no merge.
  const bool follows =
      !has_a_say(state) && !(domain_.domain == key.domain && has_a_say(domain_state_));
  std::vector<LeafChange> changes;
  std::vector<LeafEntry> now;
  if (!follows) {
    const Settings after = in_effect(after_, key, &state);
    changes = diff_settings(in_effect(before_, key, &state), after);
    now = leaf_entries(after);
  }
  for (settings::v1::PreviewedLeaf& leaf : *response_.mutable_in_effect()) {
    const std::string& path = leaf.change().path();
    const bool changes_here = follows || std::ranges::any_of(changes, [&](const LeafChange& one) {
                                return one.path() == path;
                              });
    auto* const scopes = changes_here ? leaf.mutable_following() : leaf.mutable_keeping();
    scopes->set_count(scopes->count() + 1);
    if (scopes->first().size() >= static_cast<int>(most_named_)) continue;
    PreviewedScope* const scope = scopes->add_first();
    *scope->mutable_key() = settings_key(key, org_);
    if (changes_here) continue;
    *scope->mutable_value() = value_at(now, path);
    omit_large_value(scope->mutable_value());
  }
}

settings::v1::PreviewChangeResponse Preview::take() && { return std::move(response_); }

}  // namespace writ
