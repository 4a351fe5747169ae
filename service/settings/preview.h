#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "projections/settings/chain_cache.h"
#include "schema/settings/scope.h"
#include "schema/settings/setting.h"
#include "writ/settings/v1/scopes.pb.h"

namespace writ {

/// How the settings in effect change when one record changes: at its scope and, once they are
/// added, at the scopes below.
class Preview {
 public:
  /// `chain` are the scopes from the instance down to `key`, and `after` is the new record of
  /// `key`, pruned.
  Preview(const flyteidl2::settings::SettingsKey& key, ChainState chain,
          const flyteidl2::settings::Settings& after);

  /// Whether nothing in effect changes, so that the scopes below need no check.
  bool changes_nothing() const { return response_.in_effect().empty(); }

  /// Adds a scope below that has a record. A domain comes before its projects.
  void add_below(const ScopeKey& key, const ScopeState& state);

  settings::v1::PreviewChangeResponse take() &&;

 private:
  flyteidl2::settings::Settings in_effect(const flyteidl2::settings::Settings& changed,
                                          const ScopeKey& key, const ScopeState* below) const;
  bool has_a_say(const ScopeState& state) const;

  std::string org_;
  ChainState chain_;
  const Instant now_ = wall_clock();
  flyteidl2::settings::Settings before_, after_;
  std::vector<const Setting*> changed_;
  std::size_t most_named_;
  ScopeKey domain_;  // the last one that was added
  ScopeState domain_state_;
  settings::v1::PreviewChangeResponse response_;
};

}  // namespace writ
