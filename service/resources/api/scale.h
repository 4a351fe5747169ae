#pragma once

#include <string>

#include "service/resources/operation.h"

namespace writ {

// The part `/scale` of an object: a `Scale` of autoscaling/v1. With it, programs read and set the
// number of replicas without knowing the object's type.

/// `past` is that of the log.
std::string scale_json(const KnownDefinition& type, const ResourceResult& object,
                       std::int64_t past);

/// Turns a PUT or PATCH of the scale into a change of the object. Throws ResourceError for a change
/// of anything except `spec.replicas`.
void change_by_scale(ResourceOperation& operation);

}  // namespace writ
