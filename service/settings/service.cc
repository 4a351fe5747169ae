#include "service/settings/service.h"

#include <algorithm>

#include "projections/settings/scope_list.h"
#include "projections/settings/table.h"
#include "schema/json/protojson.h"
#include "schema/json/stable_bytes.h"
#include "schema/json/unknown_fields.h"
#include "schema/settings/leaf.h"
#include "schema/settings/leaf_diff.h"
#include "schema/settings/merge.h"
#include "schema/settings/prune.h"
#include "schema/settings/scope.h"
#include "schema/settings/validate.h"
#include "service/rpc/call.h"
#include "service/rpc/error.h"
#include "service/settings/preview.h"
#include "service/settings/requests.h"

namespace writ {
namespace {

using flyteidl2::settings::SettingsRecord;

constexpr std::size_t kScopesAtOnce = 64;  // each may have a mebibyte

std::vector<std::string> storage_keys(const std::vector<ScopeKey>& levels) {
  std::vector<std::string> keys;
  for (const ScopeKey& level : levels) keys.push_back(level.storage_key());
  return keys;
}

/// The difference to the expected version, if this process knows that: computed here, where nobody
/// else waits for it.
std::optional<std::vector<std::string>> changed_from(SettingsReader& reader, const ScopeKey& key,
                                                     StreamVersion expected,
                                                     const flyteidl2::settings::Settings& after) {
  if (expected.value == 0) return changed_paths({}, after);
  const auto before = reader.recall(key.storage_key());
  if (!before || before->version != expected.value || before->has_newer) return std::nullopt;
  return changed_paths(before->settings, after);
}

/// What a validated write stores.
template <typename Request>
SettingsRecord wanted_record(const RequestContext& context, const Request& request) {
  SettingsRecord record;
  *record.mutable_key() = request.key();
  *record.mutable_settings() = request.settings();
  prune(record.mutable_settings());
  context.set_log_key(scope_key(request.key()).storage_key());
  // This server cannot store a newer client's setting; it must not be lost silently.
  const std::vector<std::string> unknown = unknown_fields(request);
  for (const std::string& field : unknown) context.warn_ignored(field);
  if (!unknown.empty()) record.mutable_settings()->DiscardUnknownFields();
  // A forgotten state would silently remove a limit.
  for_each_leaf(request.settings(), [&](const Leaf& leaf) {
    if (!leaf.has_value() &&
        leaf.message->GetReflection()->HasField(*leaf.message, leaf.shape.value))
      context.warn_ignored("settings." + leaf.path + "." + leaf.shape.value->name() +
                           " (its state is not SETTING_STATE_VALUE)");
  });
  check_ignored(context);
  return record;
}

/// Sends a validated write through the sequencer and returns the stored record.
template <typename Request>
SettingsRecord write(Sequencer& sequencer, SettingsReader& reader, const RequestContext& context,
                     const Request& request, SettingsCommand::Kind kind, StreamVersion expected) {
  SettingsRecord record = wanted_record(context, request);
  const ScopeKey key = scope_key(request.key());
  SettingsCommand command{kind, key, write_json(record.settings()), expected};
  command.changed_paths = changed_from(reader, key, expected, record.settings());
  std::string print;
  if (!context.idempotency_key.empty())
    print = command_fingerprint(
        kind == SettingsCommand::Kind::kCreate ? "CreateSettings" : "UpdateSettings", key, expected,
        stable_bytes(record.settings()));
  const std::string text = command.payload;
  const Accepted accepted =
      submit_settings(sequencer, context, std::move(command), std::move(print));
  const std::int64_t version = accepted.events.back().version.value;
  if (!accepted.replayed) reader.remember(key.storage_key(), version, text, record.settings());
  record.set_version(static_cast<std::uint64_t>(version));
  return record;
}

template <typename Request>
std::vector<Violation> validate_write(const Request& request) {
  std::vector<Violation> violations = validate_key(key_of(request));
  for (Violation& violation :
       validate_settings(request.has_settings() ? &request.settings() : nullptr))
    violations.push_back(std::move(violation));
  return violations;
}

}  // namespace

flyteidl2::settings::GetSettingsResponse SettingsService::get_settings(
    const RequestContext& context, const flyteidl2::settings::GetSettingsRequest& request) {
  const auto levels = checked_key(context, key_of(request)).levels();
  auto stored = reader_.fetch(storage_keys(levels), context.deadline).stored;
  decltype(merged_)::Records records;
  std::ranges::move(stored, records.begin());
  flyteidl2::settings::GetSettingsResponse response;
  SettingsRecord& record = *response.mutable_settingsrecord();
  *record.mutable_key() = request.key();
  *record.mutable_settings() = *merged_.find(records, [](const auto& chain) {
    return std::make_shared<const flyteidl2::settings::Settings>(merge(chain));
  });
  return response;
}

flyteidl2::settings::GetSettingsForEditResponse SettingsService::get_settings_for_edit(
    const RequestContext& context, const flyteidl2::settings::GetSettingsForEditRequest& request) {
  const auto levels = checked_key(context, key_of(request)).levels();
  const auto stored = reader_.fetch(storage_keys(levels), context.deadline).stored;
  flyteidl2::settings::GetSettingsForEditResponse response;
  *response.mutable_requestedkey() = request.key();
  for (std::size_t i = 0; i < levels.size(); ++i) {
    SettingsRecord& record = *response.add_levels();
    *record.mutable_key() = settings_key(levels[i], request.key().org());
    record.mutable_settings();
    if (!stored[i]) continue;
    *record.mutable_settings() = stored[i]->settings;
    record.set_version(static_cast<std::uint64_t>(stored[i]->version));
  }
  return response;
}

flyteidl2::settings::CreateSettingsResponse SettingsService::create_settings(
    const RequestContext& context, const flyteidl2::settings::CreateSettingsRequest& request) {
  refuse(validate_write(request));
  flyteidl2::settings::CreateSettingsResponse response;
  *response.mutable_settingsrecord() =
      write(sequencer_, reader_, context, request, SettingsCommand::Kind::kCreate, {0});
  return response;
}

flyteidl2::settings::UpdateSettingsResponse SettingsService::update_settings(
    const RequestContext& context, const flyteidl2::settings::UpdateSettingsRequest& request) {
  std::vector<Violation> violations = validate_write(request);
  if (request.version() == 0)
    violations.push_back({"version", "a version is required; use CreateSettings for a new record"});
  refuse(violations);
  flyteidl2::settings::UpdateSettingsResponse response;
  *response.mutable_settingsrecord() =
      write(sequencer_, reader_, context, request, SettingsCommand::Kind::kUpdate,
            expected_version(request.version()));
  return response;
}

settings::v1::PreviewChangeResponse SettingsService::preview_change(
    const RequestContext& context, const settings::v1::PreviewChangeRequest& request) {
  refuse(validate_write(request));
  const SettingsRecord record = wanted_record(context, request);
  const ScopeKey key = scope_key(request.key());
  // Read this first: if the check then finds the expected version, this is that version.
  const auto chain = reader_.fetch(storage_keys(key.levels()), context.deadline).stored;
  const auto kind =
      request.version() == 0 ? SettingsCommand::Kind::kCreate : SettingsCommand::Kind::kUpdate;
  check_settings(sequencer_, context,
                 {kind, key, write_json(record.settings()), expected_version(request.version())});
  Preview preview(request.key(), chain, record.settings());
  std::string after = key.storage_key();
  for (std::vector<std::string> keys; !preview.changes_nothing(); after = keys.back()) {
    keys = pool_.read(context.deadline, [&](Connection& connection) {
      return keys_with_settings(connection, scopes_from(key), after, kScopesAtOnce);
    });
    if (keys.empty()) break;
    context.keep_going();
    const auto stored = reader_.fetch(keys, context.deadline).stored;
    for (std::size_t i = 0; i < keys.size(); ++i)
      if (stored[i]) preview.add_below(parse_storage_key(keys[i]), stored[i]);
  }
  settings::v1::PreviewChangeResponse response = std::move(preview).take();
  response.set_needs_reason(context.reason_required);
  return response;
}

void register_settings_service(Router& router, SettingsService& service) {
  namespace pb = flyteidl2::settings;
  const auto method = [](const char* name) {
    return find_method(pb::SettingsRecord::descriptor(), "SettingsService", name);
  };
  router.unary<pb::GetSettingsRequest, pb::GetSettingsResponse>(
      method("GetSettings"), [&](const auto& context, const auto& request) {
        return service.get_settings(context, request);
      });
  router.unary<pb::GetSettingsForEditRequest, pb::GetSettingsForEditResponse>(
      method("GetSettingsForEdit"), [&](const auto& context, const auto& request) {
        return service.get_settings_for_edit(context, request);
      });
  router.unary<pb::CreateSettingsRequest, pb::CreateSettingsResponse>(
      method("CreateSettings"), [&](const auto& context, const auto& request) {
        return service.create_settings(context, request);
      });
  router.unary<pb::UpdateSettingsRequest, pb::UpdateSettingsResponse>(
      method("UpdateSettings"), [&](const auto& context, const auto& request) {
        return service.update_settings(context, request);
      });
  using settings::v1::PreviewChangeRequest;
  router.unary<PreviewChangeRequest, settings::v1::PreviewChangeResponse>(
      find_method(PreviewChangeRequest::descriptor(), "ScopeService", "PreviewChange"),
      [&](const auto& context, const auto& request) {
        return service.preview_change(context, request);
      });
}

}  // namespace writ
