#pragma once

#include <map>
#include <string>

#include "schema/resources/query/selector.h"
#include "service/resources/api/path.h"
#include "service/resources/write/service.h"

namespace writ {

/// Reads the parameters of a GET for a list. Throws ResourceError.
ResourceQuery read_list_request(const std::map<std::string, std::string>& parameters,
                                const ResourcePath& what);

/// `labelSelector` and `fieldSelector`. Throws ResourceError.
std::pair<Selector, Selector> read_selectors(const std::map<std::string, std::string>& parameters,
                                             const std::vector<std::string>& selectable_fields);

/// Throws ResourceError if the log is older than the parameter `resourceVersion`.
void require_not_older(ConnectionPool& pool, const RequestContext& context,
                       const std::map<std::string, std::string>& parameters);

/// Whether a watch begins with the existing objects. Throws ResourceError.
bool wants_initial_events(const std::map<std::string, std::string>& parameters);

}  // namespace writ
