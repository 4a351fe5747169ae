#pragma once

#include <vector>

#include "events/log/stream_kind.h"
#include "schema/resources/definition.h"

namespace writ {

/// All kinds of streams that this program knows. Everything that writes, rebuilds, checks or
/// exports a log uses this list.
const std::vector<StreamKind>& stream_kinds();

/// The resource types defined in C++: `types_in_code` and the custom ones.
std::vector<Definition> compiled_types();

/// Call it before any thread starts, and before `stream_kinds`.
void set_custom_types(std::vector<Definition> types);

}  // namespace writ
