#include "service/settings/submit.h"

#include "service/api/requests.h"
#include "service/rpc/error.h"
#include "service/settings/write_hooks.h"

namespace writ {
namespace {

/// The memory of a command besides its payload: names, texts, hashes.
constexpr std::size_t kCommandOverheadBytes = 1024;

}  // namespace

Outcome submit_as_caller(Sequencer& sequencer, const RequestContext& context, std::string kind,
                         std::any body, std::size_t bytes, std::string fingerprint, bool cheap) {
  Command command;
  command.cheap = cheap;
  command.kind = std::move(kind);
  command.bytes = bytes;
  command.body = std::move(body);
  command.actor = context.caller.name;
  command.detail = context.caller.attribution();
  command.reason = context.reason;
  command.request_id = context.request_id;
  command.idempotency_key = context.idempotency_key;
  command.fingerprint = std::move(fingerprint);
  command.deadline = context.deadline;
  Outcome outcome = sequencer.submit(std::move(command));
  if (const auto* rejected = std::get_if<Rejected>(&outcome))
    if (const auto* error = std::any_cast<ConnectError>(&rejected->why)) throw ConnectError(*error);
  if (const auto* accepted = std::get_if<Accepted>(&outcome)) await_mirrored(context, *accepted);
  return outcome;
}

std::size_t bind_to_request(const RequestContext& context, ChangeSet* set) {
  set->caller = context.caller;
  set->reason = context.reason;
  set->hooks = context.write_hooks;
  warn_of_flyte_values(context, *set);
  std::size_t bytes = 0;
  for (const auto& record : set->records) bytes += record.payload.size() + kCommandOverheadBytes;
  for (const auto& change : set->guards) bytes += change.ByteSizeLong() + kCommandOverheadBytes;
  return bytes;
}

Accepted submit_changes(Sequencer& sequencer, const RequestContext& context, ChangeSet set,
                        std::string fingerprint) {
  check_reason(context);
  const std::size_t bytes = bind_to_request(context, &set);
  const bool cheap = set.records.size() == 1 && set.guards.empty();
  return std::get<Accepted>(submit_as_caller(sequencer, context, kSettingsKind, std::move(set),
                                             bytes, std::move(fingerprint), cheap));
}

Accepted submit_settings(Sequencer& sequencer, const RequestContext& context,
                         SettingsCommand settings, std::string fingerprint) {
  ChangeSet set;
  set.records.push_back(std::move(settings));
  return submit_changes(sequencer, context, std::move(set), std::move(fingerprint));
}

ChangePlan dry_run_changes(Sequencer& sequencer, const RequestContext& context, ChangeSet set) {
  set.dry_run = true;
  RequestContext unnamed = context;
  unnamed.idempotency_key.clear();  // an idempotency key belongs to the real change
  const std::size_t bytes = bind_to_request(context, &set);
  Outcome outcome = submit_as_caller(sequencer, unnamed, kSettingsKind, std::move(set), bytes, "");
  return std::any_cast<ChangePlan>(std::move(std::get<Rejected>(outcome).why));
}

}  // namespace writ
