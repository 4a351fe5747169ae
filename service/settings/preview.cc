#include "service/settings/preview.h"

#include <algorithm>

#include "schema/settings/leaf_diff.h"
#include "schema/settings/merge.h"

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

Preview::Preview(const flyteidl2::settings::SettingsKey& key, std::vector<Stored> chain,
                 const Settings& after)
    : org_(key.org()), above_(std::move(chain)), after_(after) {
  if (above_.back()) before_ = above_.back()->settings;
  above_.pop_back();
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
                            const Stored& record) const {
  std::vector<Level> chain;
  const auto add = [&](const Settings& settings) {
    chain.push_back({static_cast<Scope>(chain.size()), &settings});
  };
  static const Settings nothing;
  for (const Stored& one : above_) add(one ? one->settings : nothing);
  add(changed);
  if (!record) return merge(chain);
  if (key.scope() == Scope::kProject && above_.empty())
    add(domain_settings_ && domain_.domain == key.domain ? domain_settings_->settings : nothing);
  add(record->settings);
  return merge(chain);
}

bool Preview::has_a_say(const Stored& record) const {
  return record && std::ranges::any_of(changed_, [&](const Setting* setting) {
           return setting->find_in(record->settings) != nullptr;
         });
}

void Preview::add_below(const ScopeKey& key, const Stored& record) {
  if (key.scope() == Scope::kDomain) {
    domain_ = key;
    domain_settings_ = record;
  }
  // Most scopes do not set any of the changed settings, and need no merge.
  const bool follows =
      !has_a_say(record) && !(domain_.domain == key.domain && has_a_say(domain_settings_));
  std::vector<LeafChange> changes;
  std::vector<LeafEntry> now;
  if (!follows) {
    const Settings after = in_effect(after_, key, record);
    changes = diff_settings(in_effect(before_, key, record), after);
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
