#pragma once

#include "service/resources/api/watch.h"
#include "service/rpc/router.h"

namespace writ {

/// Serves resources below `/apis/`, as Kubernetes does, the requests that its clients send first,
/// and `POST /apis/commit`. Everything in `sources` must outlive the router.
void register_resources(Router& router, const ResourceSources& sources);

}  // namespace writ
