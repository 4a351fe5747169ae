#pragma once

#include <memory>
#include <string>

#include "schema/cel/view.h"
#include "schema/json/value.h"
#include "schema/resources/definition.h"

namespace writ {

// The parts of a definition that use the Common Expression Language. Expressions see a whole object
// as `self`. Making one throws BadSchema with a JSON Pointer of "" when it could never work.

using SharedView = std::shared_ptr<const cel::View>;

/// An index by an expression. Its value is a text, number or truth value, or a list of them; null
/// leaves the object out of the index.
Definition::Values index_by(const std::string& expression, const SharedView& view);
/// An ordered one. Its value is a list of `{'value': …, 'order': …}`, or null.
Definition::OrderedValues ordered_index_by(const std::string& expression, const SharedView& view);

/// Reads the members `rules`, `retention` and `printer` of a declaration, as far as they are there:
///
///     rules:
///     - {on: [create], rule: "…", message: "…", reason: TopicMissing, fieldPath: .spec.topic}
///     retention: {releaseAt: "…", references: "…", canEvict: "…", ignoreFinalizers: false}
///     printer: {summarize: "…", describe: "…"}
///
/// A rule runs for the operations in `on`: `create`, `update` and `delete`; by default the first
/// two. Besides `self` (for a deletion, the deleted object), it sees `oldSelf`, an optional, and
/// `request` with `operation`, `part` (`all`, `status` or `metadata`) and `actor`. Rules and
/// `canEvict` can look up other objects:
///
///     resources.get(apiVersion, kind, uid)                 an optional
///     resources.get(apiVersion, kind, namespace, name)     the same
///     resources.list(apiVersion, kind, index, value)       all of them, of every namespace
///     resources.page(apiVersion, kind, index, value, limit[, namespace])   the first in the order
///                                                          of an index; namespace `v1` unless told
///
/// Throws BadSchema with a pointer into the declaration.
void read_expressions(const JsonValue& declaration, const SharedView& view, Definition* definition);

}  // namespace writ
