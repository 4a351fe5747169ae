#include "service/guards/effects.h"

#include <algorithm>
#include <functional>
#include <optional>
#include <set>

#include "schema/settings/leaf_diff.h"
#include "service/api/requests.h"
#include "service/settings/scope_walk.h"

namespace writ {
namespace {

constexpr int kMaxEffects = 1000;
constexpr std::size_t kMaxExaminedScopes = 10'000;
constexpr std::size_t kMaxEffectBytes = 1 << 20;
// A cursor is one of these, followed by the last storage key of the page.
constexpr char kWrittenPhase = 'w', kBelowPhase = 'b';

class EffectPage {
 public:
  using Effects = google::protobuf::RepeatedPtrField<guard::v1::ScopeDiff>;
  using Leaves = std::vector<audit::v1::LeafChange>;

  EffectPage(ConnectionPool& pool, const RequestContext& context, const ChangePlan& plan,
             Effects* effects)
      : pool_(pool), context_(context), plan_(plan), effects_(effects), instance_(load({})) {
    for (const auto& [name, diff] : plan.diffs)
      for (const auto& leaf : diff.leaves())
        if (const Setting* setting = find_setting(std::string(leaf_of_path(leaf.path()))))
          touched_.insert(setting);
  }

  bool can_have_effects() const { return !touched_.empty(); }
  const std::string& last_key() const { return last_key_; }

  /// False once the page is full.
  bool add(const ScopeKey& key, const ScopeState& state) {
    last_key_ = key.storage_key();
    if (const Leaves leaves = leaves_at(key, state); !leaves.empty()) {
      guard::v1::ScopeDiff& effect = *effects_->Add();
      *effect.mutable_key() = settings_key(key, "");
      effect.mutable_leaves()->Add(leaves.begin(), leaves.end());
      bytes_ += effect.ByteSizeLong();
    }
    return ++examined_ < kMaxExaminedScopes && effects_->size() < kMaxEffects &&
           bytes_ < kMaxEffectBytes;
  }

 private:
  ScopeState load(const ScopeKey& key) const {
    ScopeState found;
    visit_scopes(pool_, context_, {key.storage_key()}, [&](const ScopeKey&, const auto& state) {
      found = state;
      return true;
    });
    return found;
  }

  Leaves leaves_at(const ScopeKey& key, const ScopeState& state) {
    if (key.scope() == Scope::kInstance) return compare(key, {state});
    if (key.scope() == Scope::kDomain) return compare(key, {instance_, state});
    if (key.domain != domain_name_) {
      domain_name_ = key.domain;
      domain_ = load({key.domain, ""});
      inherited_.reset();
    }
    const auto is_set = [&](const Setting* setting) {
      return state.record && setting->find_in(state.record->settings) != nullptr;
    };
    if (state.guard || plan_.after.contains(last_key_) || std::ranges::any_of(touched_, is_set))
      return compare(key, {instance_, domain_, state});
    if (!inherited_) inherited_ = compare(key, {instance_, domain_, ScopeState()});
    return *inherited_;
  }

  Leaves compare(const ScopeKey& key, ChainState chain) const {
    const Resolution before = resolve(levels_of(chain), now_);
    const std::vector<ScopeKey> keys = key.levels();
    for (std::size_t i = 0; i < keys.size(); ++i) {
      const auto planned = plan_.after.find(keys[i].storage_key());
      if (planned == plan_.after.end()) continue;
      if (planned->second.record) chain[i].record = planned->second.record;
      if (planned->second.guard) chain[i].guard = planned->second.guard;
    }
    Leaves leaves = diff_settings(before.settings, resolve(levels_of(chain), now_).settings);
    for (audit::v1::LeafChange& leaf : leaves) omit_large_values(&leaf);
    return leaves;
  }

  ConnectionPool& pool_;
  const RequestContext& context_;
  const ChangePlan& plan_;
  Effects* effects_;
  const ScopeState instance_;
  const Instant now_ = wall_clock();
  std::set<const Setting*> touched_;
  std::string domain_name_, last_key_;
  ScopeState domain_;
  std::optional<Leaves> inherited_;  // by the domain's projects that set nothing of `touched_`
  std::size_t examined_ = 0, bytes_ = 0;
};

}  // namespace

std::string list_effects(ConnectionPool& pool, const RequestContext& context,
                         const ChangePlan& plan, const std::string& cursor,
                         google::protobuf::RepeatedPtrField<guard::v1::ScopeDiff>* effects) {
  const char phase = cursor.empty() ? kWrittenPhase : cursor.front();
  std::string after = cursor.empty() ? "" : cursor.substr(1);
  if (!cursor.empty() && ((phase != kWrittenPhase && phase != kBelowPhase) ||
                          !after.starts_with("v1::") || after.find('\0') != std::string::npos))
    refuse({{"cursor", "invalid cursor: malformed"}});
  EffectPage page(pool, context, plan, effects);
  if (!page.can_have_effects()) return "";
  if (phase == kWrittenPhase) {
    std::vector<std::string> keys;
    for (const auto& [name, state] : plan.after)
      if (name > after) keys.push_back(name);
    if (!visit_scopes(pool, context, keys, std::bind_front(&EffectPage::add, &page)))
      return kWrittenPhase + page.last_key();
    after.clear();
  }
  const auto add_unwritten = [&](const ScopeKey& key, const ScopeState& state) {
    return plan.after.contains(key.storage_key()) || page.add(key, state);
  };
  const std::string instance = ScopeKey().storage_key();
  for (const auto& [name, state] : plan.after) {
    if (name != instance && plan.after.contains(instance)) continue;
    if (!visit_scopes_below(pool, context, parse_storage_key(name), after, add_unwritten))
      return kBelowPhase + page.last_key();
  }
  return "";
}

}  // namespace writ
