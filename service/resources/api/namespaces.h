#pragma once

#include <string>

#include "schema/json/value.h"
#include "service/resources/api/watch.h"

namespace writ {

// Every namespace exists implicitly. A stored Namespace only adds labels and annotations.

std::string get_namespace(const ResourceSources& sources, const RequestContext& context,
                          const std::string& name);

/// Turns the first update of an implicit namespace into a create. Throws ResourceError for the
/// deletion of one that has objects.
void adapt_namespace_write(const ResourceSources& sources, const RequestContext& context,
                           ResourceOperation& operation);

/// Answers `/api/v1/namespaces`: those that are stored or have objects, as far as the caller may
/// see them. With `watch=true`, it streams the ones that appear and vanish, once a second at most.
/// A client that resumes from an older resourceVersion gets all of them again. Throws
/// ResourceError.
void serve_namespaces(const ResourceSources& sources, const RequestContext& context,
                      HttpResponse& response);

}  // namespace writ
