#pragma once

#include "schema/json/value.h"
#include "schema/resources/definition.h"

namespace writ {

/// The member of a declaration that makes transition rules run for unchanged values, too. Earlier
/// releases did not record it; their definitions keep their meaning until they are changed.
inline constexpr char kTransitionRules[] = "transitionRules";

/// Whether the type also has functions of a program, so that this declaration is not complete.
bool needs_code(const JsonValue& declaration);

/// The indexes, rules, retention and printer of a declaration that needs no code. `schema` is that
/// of its objects. Throws BadSchema with a pointer into the declaration.
void read_declared_functions(const JsonValue& declaration, const Schema& schema,
                             Definition* definition);

/// The type in a declaration, with its names, and whether it has namespaces and a separate status.
Definition read_names(const JsonValue& declaration);

/// The definition from which a declaration was made, except for `published`, `source` and the
/// descriptions in its schema. It must need no code.
/// `compiled`, if given, is its schema.
Definition read_declaration(const JsonValue& declaration, const Schema* compiled = nullptr);

}  // namespace writ
