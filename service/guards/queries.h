#pragma once

#include "service/guards/sources.h"
#include "service/rpc/context.h"
#include "writ/guard/v1/guard.pb.h"

namespace writ {

/// `GuardService/Resolve`.
guard::v1::ResolveResponse resolve_scopes(const GuardSources& sources,
                                          const RequestContext& context,
                                          const guard::v1::ResolveRequest& request);

/// `GuardService/ListGuards`.
guard::v1::ListGuardsResponse list_visible_guards(const GuardSources& sources,
                                                  const RequestContext& context,
                                                  const guard::v1::ListGuardsRequest& request);

}  // namespace writ
