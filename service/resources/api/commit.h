#pragma once

#include <vector>

#include "schema/json/value.h"
#include "service/resources/operation.h"

namespace writ {

/// The operations of a commit's body: `{"operations": [{"op", "apiVersion", "kind", "namespace",
/// "name", "uid", "resourceVersion", "object" or "patch"}]}`. Throws ResourceError naming the
/// operation and the field.
std::vector<ResourceOperation> read_commit(const Definitions& definitions, JsonValue body);

}  // namespace writ
