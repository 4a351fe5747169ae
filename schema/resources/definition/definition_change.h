#pragma once

#include <string>

#include "schema/json/value.h"

namespace writ {

/// Why a type's newer declaration must not replace the older one: stored objects would lose fields
/// or could no longer be read. One line for each reason, with the field's path. "" if it may.
/// Stricter checks of values are allowed, because a schema accepts values that a write does not
/// change.
std::string find_broken_promises(const JsonValue& older, const JsonValue& newer);

}  // namespace writ
