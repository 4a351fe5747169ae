#pragma once

#include <optional>
#include <string>
#include <vector>

#include "schema/cel/program.h"
#include "schema/json/value.h"

namespace writ {

struct SchemaNode;

/// One rule of `x-kubernetes-validations`. Its expression sees the current value as `self`, and the
/// previous one as `oldSelf`.
struct SchemaRule {
  cel::Program program;
  std::string text;     ///< The expression.
  std::string message;  ///< "" for none.
  std::optional<cel::Program> message_expression;
  std::string reason;               ///< Of the fault.
  std::vector<std::string> fields;  ///< The way from the place to the field that is told.
  bool needs_old = false;           ///< Only for values that were there before.
};

/// The result of a rule.
struct RuleVerdict {
  bool holds = true;
  std::string message;  ///< Why it does not.
};

/// Builds the expressions' view of a schema's values: the fields in the schema; of `metadata` only
/// the name, or everything with `whole_metadata`.
cel::View view_of(const SchemaNode& schema, bool whole_metadata);

/// Reads the rules in all nodes of a schema. `view` is that of the schema, and must outlive it.
/// Throws BadSchema.
void read_schema_rules(SchemaNode* schema, const cel::View& view);

/// Runs a rule. `before` is null when there was nothing. Throws cel::Exhausted.
RuleVerdict ask_rule(const SchemaRule& rule, const cel::View& view, const JsonValue& value,
                     const JsonValue* before, cel::Evaluation& evaluation);

}  // namespace writ
