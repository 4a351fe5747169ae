#pragma once

#include <string>
#include <vector>

#include "schema/json/value.h"
#include "schema/resources/rules/expression_types.h"

namespace writ {

/// What a server accepts although somebody should look at it.
struct DoubtfulParts {
  struct Part {
    std::string pointer;  ///< To it in what was searched.
    std::string message;
  };
  /// What can never work: expressions with wrong types, and required fields that do not exist.
  std::vector<Part> faults;
  /// An expression whose cost has no limit: it goes through a list or a map of any size, or runs
  /// for each of its elements. A large object can then be refused because that takes too long. Also
  /// formats that may be misspelled.
  std::vector<Part> warnings;
  struct LookUp {
    std::string pointer;
    ExpressionTypes::LookUp type;
  };
  std::vector<LookUp> look_ups;  ///< The types that rules look up by name.
};

/// In a schema, `openAPIV3Schema`, and in its rules.
DoubtfulParts find_doubtful_parts(const JsonValue& schema);

/// In the indexes, rules, retention and printer of ResourceRules, for a type with that schema.
DoubtfulParts find_doubtful_parts(const JsonValue::Object& spec, const JsonValue& schema);

}  // namespace writ
