#pragma once

#include <map>
#include <string>
#include <vector>

#include "service/resources/definitions.h"

namespace writ {

// The CustomResourceDefinitions and ResourceRules of the types that this server's files or code
// declare. They are derived, not stored. `kind` is crd_type() or rules_type().

/// Their names, each with its type's newest definition.
std::map<std::string, const KnownDefinition*> declared_manifests(const Definitions& types,
                                                                 const KnownDefinition& kind);

/// `recorded` is the event of `newest`.
std::string declared_manifest(const Definitions& types, const KnownDefinition& kind,
                              const KnownDefinition& newest, const StreamState& recorded);

}  // namespace writ
