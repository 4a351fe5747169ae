#pragma once

#include <functional>
#include <string>
#include <vector>

#include "events/database/connection_pool.h"
#include "projections/settings/chain_cache.h"
#include "schema/settings/scope.h"
#include "service/rpc/context.h"

namespace writ {

/// Returns false to stop.
using ScopeVisitor = std::function<bool(const ScopeKey&, const ScopeState&)>;

/// Visits the scopes of these storage keys. Reads the tables a few rows at a time and caches
/// nothing, so memory does not grow with their number. False if `visit` stopped it.
bool visit_scopes(ConnectionPool& pool, const RequestContext& context,
                  const std::vector<std::string>& keys, const ScopeVisitor& visit);

/// The same for the scopes below `scope` that have a record, in the order of their storage keys,
/// after the key `after`. A domain comes before its projects.
bool visit_scopes_below(ConnectionPool& pool, const RequestContext& context, const ScopeKey& scope,
                        std::string after, const ScopeVisitor& visit);

}  // namespace writ
