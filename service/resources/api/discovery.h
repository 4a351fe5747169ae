#pragma once

#include <string_view>

#include "service/resources/definitions.h"
#include "service/rpc/context.h"

namespace writ {

/// Answers what Kubernetes' clients ask about a server before they read or write resources: its
/// version, groups and types (`/api`, `/apis`), schemas (`/openapi/v3`), and the
/// caller's rights. `path` is the whole path. False when it belongs to none of these. Throws
/// ResourceError.
bool answer_discovery(const Definitions& definitions, const RequestContext& context,
                      std::string_view path, std::string_view body, HttpResponse& response);

}  // namespace writ
