#pragma once

#include <vector>

#include "schema/resources/definition.h"
#include "schema/resources/definition/declared_object.h"

namespace writ {

/// Reads a CustomResourceDefinition, except apiVersion and kind. See `definition_file.h`. The
/// version with `storage: true` comes first.
std::vector<Definition> read_custom_resource_definition(DeclaredObject declaration);

/// Reads ResourceRules into the definitions of their type, and completes them.
void read_resource_rules(DeclaredObject rules, const std::vector<Definition*>& definitions);

}  // namespace writ
