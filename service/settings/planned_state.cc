#include "service/settings/planned_state.h"

#include "projections/settings/guards.h"
#include "projections/settings/table.h"

namespace writ {

StreamName settings_stream(const ScopeKey& key) {
  return {std::string(kSettingsStreamPrefix) + key.storage_key()};
}

PlannedState::PlannedState(Reader& reader, std::shared_ptr<ParsedRows> parsed)
    : reader_(reader), parsed_(parsed ? std::move(parsed) : std::make_shared<ParsedRows>()) {}

std::shared_ptr<const StoredSettings> PlannedState::record_before(const ScopeKey& key) {
  const Latest latest = reader_.latest(settings_stream(key));
  if (!latest) return nullptr;
  return parsed_->parse(key.storage_key(), latest->version.value, latest->payload);
}

std::shared_ptr<const StoredGuard> PlannedState::guard_before(const ScopeKey& key) {
  const StreamName stream = guard_stream(key);
  const Latest latest = reader_.latest(stream);
  if (!latest) return nullptr;
  return parsed_->parse_guard(stream.value, latest->version.value, latest->payload);
}

std::shared_ptr<const StoredSettings> PlannedState::record_after(const ScopeKey& key) {
  const auto found = changes_.find(key.storage_key());
  if (found == changes_.end() || !found->second.content) return record_before(key);
  auto& record = found->second.after.record;
  if (!record)
    record = std::make_shared<const StoredSettings>(StoredSettings{*found->second.content, 0});
  return record;
}

std::shared_ptr<const StoredGuard> PlannedState::guard_after(const ScopeKey& key) {
  const auto found = changes_.find(key.storage_key());
  if (found == changes_.end() || !found->second.after.guard) return guard_before(key);
  return found->second.after.guard;
}

ChainState PlannedState::chain_before(const ScopeKey& key) {
  ChainState chain;
  for (const ScopeKey& one : key.levels()) chain.push_back({record_before(one), guard_before(one)});
  return chain;
}

ChainState PlannedState::chain_after(const ScopeKey& key) {
  ChainState chain;
  for (const ScopeKey& one : key.levels()) chain.push_back({record_after(one), guard_after(one)});
  return chain;
}

PlannedState::Changed& PlannedState::change(const ScopeKey& key) {
  Changed& changed = changes_[key.storage_key()];
  changed.key = key;
  return changed;
}

std::string scope_phrase(const ScopeKey& key) {
  return key.domain.empty() ? "the instance" : scope_text(key);
}

ConnectError refused_change(Code code, const std::string& message, const ScopeKey& key,
                            const std::string& path) {
  auto detail = std::make_shared<guard::v1::RefusedChange>();
  *detail->mutable_key() = settings_key(key, "");
  detail->set_path(path);
  return ConnectError(code, message).with_detail(std::move(detail));
}

}  // namespace writ
