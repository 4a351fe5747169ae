#pragma once

#include <string>

#include "schema/json/value.h"
#include "service/resources/watch.h"

namespace writ {

/// A namespace as Kubernetes' clients know it.
JsonValue namespace_json(const std::string& name);

/// Answers `/api/v1/namespaces`: those with objects that the caller may see. With `watch=true`, it
/// streams the ones that appear and vanish, once a second at most. A client that resumes from an
/// older resourceVersion gets all of them again. Throws ResourceError.
void serve_namespaces(const ResourceSources& sources, const RequestContext& context,
                      HttpResponse& response);

}  // namespace writ
