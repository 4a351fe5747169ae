#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "projections/settings/parsed_rows.h"
#include "schema/settings/scope.h"
#include "schema/settings/setting.h"
#include "writ/settings/v1/scopes.pb.h"

namespace writ {

/// How the settings in effect change when one record changes: at its scope and, once they are
/// added, at the scopes below.
class Preview {
 public:
  using Stored = std::shared_ptr<const StoredSettings>;  ///< Null: no record.

  /// `chain` are the records from the instance down to `key`, and `after` is the new record of
  /// `key`, pruned.
  Preview(const flyteidl2::settings::SettingsKey& key, std::vector<Stored> chain,
          const flyteidl2::settings::Settings& after);

  /// Whether nothing in effect changes, so that the scopes below need no check.
  bool changes_nothing() const { return response_.in_effect().empty(); }

  /// Adds a scope below that has a record. A domain comes before its projects.
  void add_below(const ScopeKey& key, const Stored& record);

  settings::v1::PreviewChangeResponse take() &&;

 private:
  flyteidl2::settings::Settings in_effect(const flyteidl2::settings::Settings& changed,
                                          const ScopeKey& key, const Stored& record) const;
  bool has_a_say(const Stored& record) const;

  std::string org_;
  std::vector<Stored> above_;
  flyteidl2::settings::Settings before_, after_;
  std::vector<const Setting*> changed_;
  std::size_t most_named_;
  ScopeKey domain_;  // the last one that was added
  Stored domain_settings_;
  settings::v1::PreviewChangeResponse response_;
};

}  // namespace writ
