#pragma once

#include <string_view>

#include "events/database/connection_pool.h"
#include "service/rpc/context.h"

namespace writ {

/// Serves `control/UID/CONTROLLER`: private JSON of a controller about one object, with a version
/// of its own. GET, PUT of `{"version": 2, "data": …}`, and DELETE, for callers who may write the
/// object. Throws ResourceError.
void serve_control(ConnectionPool& pool, const RequestContext& context, std::string_view path,
                   std::string_view body, HttpResponse& response);

}  // namespace writ
