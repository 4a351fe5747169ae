#pragma once

#include <string>
#include <vector>

#include "service/resources/write/service.h"

namespace writ {

// The versions of a CRD are separate stores. These warnings keep objects from seeming lost.

/// For each other version that has the object `name`, or for "" any object of the query's
/// namespaces.
std::vector<std::string> other_version_warnings(ConnectionPool& pool, const RequestContext& context,
                                                const Definitions& types,
                                                const ResourceQuery& query,
                                                const std::string& name);

/// For each version with objects that kubectl does not show by default.
std::vector<std::string> hidden_version_warnings(const std::string& conninfo,
                                                 const Definitions& types);

}  // namespace writ
