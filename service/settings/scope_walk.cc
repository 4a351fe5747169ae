#include "service/settings/scope_walk.h"

#include <algorithm>

#include "projections/settings/scope_list.h"
#include "projections/settings/table.h"

namespace writ {
namespace {

constexpr std::ptrdiff_t kWalkedRows = 32;  // each may have a mebibyte
constexpr std::size_t kWalkedKeys = 1024;

}  // namespace

bool visit_scopes(ConnectionPool& pool, const RequestContext& context,
                  const std::vector<std::string>& keys, const ScopeVisitor& visit) {
  ParsedRows uncached(0);
  for (auto next = keys.begin(); next != keys.end();) {
    context.keep_going();
    const std::vector<std::string> some(next, next + std::min(kWalkedRows, keys.end() - next));
    next += std::ssize(some);
    const SettingsAtHead read = pool.read(
        context.deadline, [&](Connection& connection) { return fetch_settings(connection, some); });
    for (const std::string& key : some) {
      ScopeState state;
      for (const SettingsRow& row : read.rows)
        if (row.key == key) state.record = uncached.parse(key, row.version, row.data);
      for (const SettingsRow& row : read.guards)
        if (row.key == key) state.guard = uncached.parse_guard(key, row.version, row.data);
      if (!visit(parse_storage_key(key), state)) return false;
    }
  }
  return true;
}

bool visit_scopes_below(ConnectionPool& pool, const RequestContext& context, const ScopeKey& scope,
                        std::string after, const ScopeVisitor& visit) {
  for (bool more = scope.scope() != Scope::kProject; more;) {
    std::vector<std::string> keys = pool.read(context.deadline, [&](Connection& connection) {
      return keys_with_settings(connection, scopes_from(scope), after, kWalkedKeys);
    });
    more = keys.size() == kWalkedKeys;
    if (more) after = keys.back();
    std::erase(keys, scope.storage_key());
    if (!visit_scopes(pool, context, keys, visit)) return false;
  }
  return true;
}

}  // namespace writ
