#pragma once

#include <map>
#include <string>
#include <string_view>

#include "service/resources/operation.h"

namespace writ {

/// Sets the policy with this name; "" changes nothing. Throws ResourceError for an unknown name,
/// and when the operation already has another policy.
void set_propagation(std::string_view name, ResourceOperation& operation);

/// Reads Kubernetes' DeleteOptions from the query and from the body, which may be empty: clients
/// use either. A dry run in the body is added to `parameters`. Throws ResourceError for invalid or
/// contradictory options.
void read_delete_options(std::string_view body, std::map<std::string, std::string>& parameters,
                         ResourceOperation& operation);

/// Takes `uid` and `resourceVersion` from the query of any write. Throws ResourceError.
void read_preconditions(const std::map<std::string, std::string>& parameters,
                        ResourceOperation& operation);

}  // namespace writ
