#include "service/settings/submit.h"

#include "service/api/proto_time.h"
#include "service/api/requests.h"
#include "service/rpc/error.h"
#include "writ/settings/v1/errors.pb.h"

namespace writ {

namespace {

/// The memory of a command besides its payload: names, texts, hashes.
constexpr std::size_t kCommandOverheadBytes = 1024;

[[noreturn]] void throw_rejected(const SettingsRejected& rejected, const ScopeKey& key) {
  const std::string where = ": " + key.storage_key();
  switch (rejected.kind) {
    case SettingsRejected::Kind::kNotFound:
      throw ConnectError(Code::kNotFound, "settings not found" + where);
    case SettingsRejected::Kind::kAlreadyExists:
      throw ConnectError(Code::kAlreadyExists, "settings already exists" + where);
    case SettingsRejected::Kind::kErased:
      throw ConnectError(Code::kFailedPrecondition,
                         "the version to revert to was just erased" + where);
    case SettingsRejected::Kind::kDryRun:
    case SettingsRejected::Kind::kVersionConflict:
      break;
  }
  auto detail = std::make_shared<settings::v1::VersionConflict>();
  const StreamState& current = *rejected.current;
  detail->set_current_version(static_cast<std::uint64_t>(current.version.value));
  detail->set_actor(current.actor);
  *detail->mutable_time() = to_proto(current.recorded_at);
  detail->set_position(static_cast<std::uint64_t>(current.position.value));
  throw ConnectError(Code::kFailedPrecondition, "settings version conflict" + where)
      .with_detail(std::move(detail));
}

Outcome submit(Sequencer& sequencer, const RequestContext& context, SettingsCommand settings,
               std::string fingerprint) {
  Command command;
  command.kind = kSettingsKind;
  command.bytes = settings.payload.size() + kCommandOverheadBytes;
  command.body = std::move(settings);
  command.actor = context.caller.name;
  command.reason = context.reason;
  command.request_id = context.request_id;
  command.idempotency_key = context.idempotency_key;
  command.fingerprint = std::move(fingerprint);
  command.deadline = context.deadline;
  return sequencer.submit(std::move(command));
}

}  // namespace

Accepted submit_settings(Sequencer& sequencer, const RequestContext& context,
                         SettingsCommand settings, std::string fingerprint) {
  check_reason(context);
  const ScopeKey key = settings.key;
  Outcome outcome = submit(sequencer, context, std::move(settings), std::move(fingerprint));
  if (const auto* rejected = std::get_if<Rejected>(&outcome))
    throw_rejected(std::any_cast<const SettingsRejected&>(rejected->why), key);
  return std::get<Accepted>(std::move(outcome));
}

void check_settings(Sequencer& sequencer, const RequestContext& context, SettingsCommand settings) {
  const ScopeKey key = settings.key;
  settings.dry_run = true;
  RequestContext unnamed = context;
  unnamed.idempotency_key.clear();  // an idempotency key belongs to the real change
  const Outcome outcome = submit(sequencer, unnamed, std::move(settings), "");
  const auto& rejected = std::any_cast<const SettingsRejected&>(std::get<Rejected>(outcome).why);
  if (rejected.kind != SettingsRejected::Kind::kDryRun) throw_rejected(rejected, key);
}

}  // namespace writ
