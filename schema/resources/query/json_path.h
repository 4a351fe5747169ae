#pragma once

#include <string_view>
#include <vector>

#include "schema/json/value.h"

namespace writ {

/// The values that a simple JSONPath finds, as in printer columns: `.spec.topic`,
/// `.status.conditions[?(@.type=="Ready")].status`, `.spec.ports[0].name`, `.spec.names[*]` and
/// `.metadata.labels['a\.b']`. Nothing for other forms.
std::vector<const JsonValue*> find_by_path(const JsonValue& object, std::string_view path);

}  // namespace writ
