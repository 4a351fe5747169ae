#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "events/log/stream_kind.h"
#include "schema/settings/scope.h"

namespace writ {

/// A write to one record, validated and pruned: the body of a settings command.
struct SettingsCommand {
  enum class Kind { kCreate, kUpdate };
  Kind kind;
  ScopeKey key;
  std::string payload;                             ///< The pruned settings in the stable JSON form.
  StreamVersion expected;                          ///< Of an update: the version it was made from.
  std::map<std::string, std::string> detail = {};  ///< Of the event, e.g. `reverted_to`.
  /// Of a revert: the event whose payload it repeats, which must not have been erased since.
  std::optional<Position> copied_from = {};
  /// The paths that change compared to version `expected`, if the caller could compute them. Only
  /// then is it known that no settings of a newer program must be kept.
  std::optional<std::vector<std::string>> changed_paths = {};
  /// Only checks whether it would be accepted: then it is rejected as kDryRun.
  bool dry_run = false;
};

/// Why a settings command was refused.
struct SettingsRejected {
  enum class Kind { kNotFound, kAlreadyExists, kVersionConflict, kErased, kDryRun };
  Kind kind;
  Latest current;  ///< The newest event of the record.
};

/// The stream of the record of `key`.
StreamName settings_stream(const ScopeKey& key);

/// The name under which the kind is registered.
inline constexpr char kSettingsKind[] = "settings";

/// Decides settings commands and keeps the settings projection.
StreamKind settings_kind();

}  // namespace writ
