#pragma once

#include <functional>
#include <optional>
#include <string>

#include "service/resources/registry/definition_kind.h"

namespace writ {

/// The command that records a definition after `latest`; nothing if the log has it already. If it
/// is a change, calls `on_change` with the older declaration, then throws StartError or
/// NotIndexable if it would break stored objects.
std::optional<DefinitionCommand> plan_definition(
    const std::string& conninfo, Definition& definition, const Latest& latest,
    const std::function<void(const JsonValue&)>& on_change);

}  // namespace writ
