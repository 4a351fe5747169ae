#include "service/settings/write_decision.h"

#include "events/log/erasure.h"
#include "projections/settings/history.h"
#include "projections/settings/table.h"
#include "schema/settings/leaf_diff.h"
#include "schema/settings/newer_settings.h"

namespace writ {
namespace {

/// What to add to the index for the change.
std::optional<std::vector<std::string>> changed_paths_of(const SettingsCommand& command,
                                                         const Latest& current) {
  if (command.changed_paths) return command.changed_paths;
  try {
    return changed_paths(current ? settings_of(current->payload, current->position)
                                 : flyteidl2::settings::Settings(),
                         settings_of(command.payload, {}));
  } catch (const CorruptLog&) {  // a record that cannot be read may still be replaced
    return std::nullopt;
  }
}

Decision decide(const SettingsCommand& command, Reader& reader) {
  const StreamName stream = settings_stream(command.key);
  Latest current = reader.latest(stream);
  using Kind = SettingsRejected::Kind;
  if (command.kind == SettingsCommand::Kind::kCreate) {
    if (current) return Rejected{SettingsRejected{Kind::kAlreadyExists, std::move(current)}};
    if (command.dry_run) return Rejected{SettingsRejected{Kind::kDryRun, nullptr}};
    return std::vector<NewEvent>{{stream, kSettingsCreated, command.payload, command.detail,
                                  changed_paths_of(command, current)}};
  }
  if (!current) return Rejected{SettingsRejected{Kind::kNotFound, nullptr}};
  if (current->version != command.expected)
    return Rejected{SettingsRejected{Kind::kVersionConflict, std::move(current)}};
  if (command.copied_from && is_erased(*command.copied_from, reader))
    return Rejected{SettingsRejected{Kind::kErased, std::move(current)}};
  if (command.dry_run) return Rejected{SettingsRejected{Kind::kDryRun, nullptr}};
  // A revert restores everything that was there.
  std::string payload = command.changed_paths || command.copied_from
                            ? command.payload
                            : keep_newer_settings(current->payload, command.payload);
  return std::vector<NewEvent>{{stream, kSettingsUpdated, std::move(payload), command.detail,
                                changed_paths_of(command, current)}};
}

}  // namespace

StreamName settings_stream(const ScopeKey& key) {
  return {std::string(kSettingsStreamPrefix) + key.storage_key()};
}

StreamKind settings_kind() {
  StreamKind kind = settings_streams();
  kind.name = kSettingsKind;
  kind.load = [](const std::any& body) {
    return std::vector<StreamName>{
        settings_stream(std::any_cast<const SettingsCommand&>(body).key)};
  };
  kind.decide = [](const std::any& body, Reader& reader) {
    return decide(std::any_cast<const SettingsCommand&>(body), reader);
  };
  return kind;
}

}  // namespace writ
