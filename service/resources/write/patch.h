#pragma once

#include <string>

#include "schema/json/parsed_size.h"
#include "service/resources/operation.h"

namespace writ {

// `version` is the resourceVersion of `stored`. Both throw ResourceError.

/// Checks the uid and resourceVersion that an operation names beside its body.
void check_preconditions(const ResourceOperation& operation, const JsonValue& stored,
                         const std::string& version);

/// The object as a replacement or a patch wants it. Checks all preconditions.
JsonValue patched_object(const ResourceOperation& operation, const JsonValue& stored,
                         const std::string& version, const ReserveMemory& reserve = {});

}  // namespace writ
