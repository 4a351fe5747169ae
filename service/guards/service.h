#pragma once

#include "service/guards/sources.h"
#include "service/rpc/router.h"

namespace writ {

/// Serves the services of `writ.guard.v1`.
void register_guard_service(Router& router, const GuardSources& sources);

}  // namespace writ
