#pragma once

#include <string>
#include <vector>

#include "schema/cel/value.h"
#include "schema/json/value.h"

namespace writ {

/// What can be said about an expression before it runs.
struct ExpressionTypes {
  /// Operations that fail for every object, or compare values that are never equal. Each with its
  /// place first.
  std::vector<std::string> faults;
  struct LookUp {
    std::string api_version, kind;
  };
  std::vector<LookUp> look_ups;  ///< The types that it looks up by name.
};

/// Finds the types of an expression's parts, as far as the schema of `self` declares them, and
/// compares them with what functions take. `old_is_optional`: `oldSelf` is an optional. `gives`:
/// the type that the result must have; kNull for any. The expression must be valid.
ExpressionTypes find_types(const std::string& expression, const JsonValue& self,
                           bool old_is_optional, cel::Kind gives);

}  // namespace writ
