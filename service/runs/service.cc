#include "service/runs/service.h"

#include <memory>

#include "events/log/cache/stale_reads.h"
#include "projections/settings/guards.h"
#include "projections/settings/table.h"
#include "schema/runs/apply.h"
#include "schema/settings/guard_diff.h"
#include "service/api/requests.h"
#include "service/audit/point.h"
#include "service/settings/write_decision.h"

namespace writ {
namespace {

/// The versions of one scope that are in effect; 0 where it has none.
struct LevelVersions {
  StreamVersion record, guard;
};

/// The chain of `key` at a position, broadest first, and its settings.
struct Chain {
  ScopeKey key;
  Position position;
  std::vector<LevelVersions> levels;
  std::shared_ptr<ReadyChain> ready;
};

Chain chain_now(SettingsReader& reader, ReadyChains& chains, const ScopeKey& key,
                const RequestContext& context) {
  const SettingsReader::Resolved read = reader.chain(key, context.deadline);
  Chain chain{key, read.head, {}, chains.find(read.chain)};
  for (const auto& [record, guard] : read.chain->scopes)
    chain.levels.push_back({{record ? record->version : 0}, {guard ? guard->version : 0}});
  return chain;
}

Chain chain_then(ConnectionPool& past, const ScopeKey& key, const audit::v1::Point& at,
                 const RequestContext& context) {
  return past.read(context.deadline, [&](Connection& connection) {
    const ChainAt then = chain_at(connection, context.caller, key, at, "at");
    Chain chain{
        key, then.position, {}, std::make_shared<ReadyChain>(then.levels(), then.resolution)};
    for (const StoredAt& one : then.scopes)
      chain.levels.push_back({one.event ? one.event->version : StreamVersion(), one.guard_version});
    return chain;
  });
}

/// Looks up the origins that are not cached for a chain.
std::vector<Position> look_up(const std::vector<SettingSource>& sources, const Chain& chain,
                              LeafOrigins& origins, const RequestContext& context) {
  const std::vector<ScopeKey> keys = chain.key.levels();
  std::vector<VersionedPath> paths;
  for (const SettingSource& source : sources) {
    const auto level = static_cast<std::size_t>(source.scope_level);
    const std::string path(source.setting);
    const auto* const constraint = chain.ready->settings.resolved.resolution().find(path);
    if (constraint != nullptr && constraint->has_exception())
      paths.push_back({guard_stream(keys[level]).value, chain.levels[level].guard,
                       aspect_path(kExceptionAspect, path)});
    else
      paths.push_back({settings_stream(keys[level]).value, chain.levels[level].record, path});
  }
  return origins.find(paths, context.deadline);
}

/// Adds the events' positions to the changes.
void tell_positions(Changes& changes, const Chain& chain, LeafOrigins& origins,
                    const RequestContext& context) {
  std::vector<SettingSource> sources;
  sources.reserve(2 * static_cast<std::size_t>(changes.size()));
  // A change, or its bound: everything that has a setting, a scope level and a position.
  const auto add = [&](const auto& told) {
    if (!told.setting().empty()) sources.push_back({told.setting(), told.scope_level()});
  };
  for (const apply::v1::Change& change : changes) {
    add(change);
    add(change.bounded_by());
  }
  const std::vector<Position> found = chain.ready->origins.find(
      sources, [&](const auto& missing) { return look_up(missing, chain, origins, context); });
  auto place = found.begin();
  const auto next = [&] { return static_cast<std::uint64_t>((place++)->value); };
  for (apply::v1::Change& change : changes) {
    if (!change.setting().empty()) change.set_position(next());
    if (!change.bounded_by().setting().empty()) change.mutable_bounded_by()->set_position(next());
  }
}

}  // namespace

void ApplyService::apply_run(const RequestContext& context, apply::v1::ApplyRunRequest& request,
                             apply::v1::ApplyRunResponse* response) {
  const ScopeKey key = checked_key(context, key_of(request));
  const bool now = request.at().at_case() == audit::v1::Point::AT_NOT_SET;
  const Chain chain = now ? chain_now(sources_.reader, ready_, key, context)
                          : chain_then(sources_.past, key, request.at(), context);
  response->mutable_run_spec()->Swap(request.mutable_run_spec());
  response->mutable_tasks()->Swap(request.mutable_tasks());
  Explained explained =
      apply_settings(chain.ready->settings, response->mutable_run_spec(), response->mutable_tasks(),
                     response->GetArena(), [&] { context.keep_going(); });
  refuse(std::move(explained.violations).take());
  if (!StaleReads::happened()) tell_positions(explained.changes, chain, sources_.origins, context);

  response->set_position(static_cast<std::uint64_t>(chain.position.value));
  response->mutable_changes()->Swap(&explained.changes);
  // A run service must notice when a part of a task is lost.
  if (context.notes != nullptr && !context.notes->warnings.empty())
    response->add_warnings("fields that this server does not know were left out: " +
                           context.notes->warnings + "; they are kept when the request is binary");
  for (std::string& warning : explained.warnings) response->add_warnings(std::move(warning));
}

void register_apply_service(Router& router, ApplyService& service) {
  router.unary_in_place<apply::v1::ApplyRunRequest, apply::v1::ApplyRunResponse>(
      find_method(apply::v1::ApplyRunRequest::descriptor(), "ApplyService", "ApplyRun"),
      [&](const auto& context, auto& request, auto* response) {
        service.apply_run(context, request, response);
      });
}

}  // namespace writ
