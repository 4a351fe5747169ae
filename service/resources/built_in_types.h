#pragma once

#include <string>
#include <vector>

#include "service/resources/operation.h"

namespace writ {

/// The types that Kubernetes' clients expect beside the custom ones.
const std::vector<KnownDefinition>& built_in_types();
const KnownDefinition& crd_type();
const KnownDefinition& rules_type();
const KnownDefinition& namespace_type();

/// Definitions are shared by all plugin instances, and their manifests are stored in this one.
inline constexpr char kManifestInstance[] = "default";
std::string manifest_stream(const KnownDefinition& type, const std::string& name);

/// Fills in what the server sets in an object, if its type is built in.
void complete_built_in(const KnownDefinition& type, JsonValue& object);
/// The same for a write. Throws ResourceError for metadata that such a type does not support.
void complete_built_in(const ResourceOperation& operation, JsonValue& object);

}  // namespace writ
