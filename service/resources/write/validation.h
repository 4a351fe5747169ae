#pragma once

#include <string>
#include <vector>

#include "service/resources/operation.h"

namespace writ {

/// Adds `more` to `unknown`. Throws ResourceError if a strict operation has unknown fields.
void note_unknown(const ResourceOperation& operation, const std::vector<std::string>& more,
                  std::vector<std::string>& unknown);

/// Prunes, defaults and validates an object by its schema, and adds the pruned fields to `unknown`.
/// Throws ResourceError.
void apply_schema(const ResourceOperation& operation, JsonValue& object, const JsonValue* before,
                  std::vector<std::string>& unknown, const ReserveMemory& reserve = {});

/// An operation as rules see it. `before` is null for a create, `after` for a delete.
ResourceChange change_of(const ResourceWrite& write, const ResourceOperation& operation,
                         const JsonValue* before, const JsonValue* after);

}  // namespace writ
