#pragma once

#include <re2/re2.h>

#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "schema/json/value.h"
#include "schema/resources/schema.h"
#include "schema/resources/validation/field_path.h"
#include "schema/resources/validation/schema_rules.h"
#include "schema/resources/validation/text_format.h"

namespace writ {

/// One node of a schema, after all checks. Below `allOf`, `anyOf`, `oneOf` and `not`, only members
/// that check values are set.
struct SchemaNode {
  enum class Type {
    kAny,
    kBoolean,
    kInteger,
    kNumber,
    kString,
    kArray,
    kObject,
    kIntegerOrString,
  };
  enum class ListType { kAtomic, kSet, kMap };
  using Owned = std::unique_ptr<SchemaNode>;

  // The structure of a value.
  Type type = Type::kAny;
  bool root = false;
  /// Kept as a string, which is several times smaller, until somebody needs it parsed.
  struct Declaration {
    std::string text;
    std::once_flag parsing;
    JsonValue parsed;
  };
  std::unique_ptr<Declaration> declaration;  ///< Of the root.
  bool has_defaults = false;                 ///< Here or below.
  bool nullable = false;
  bool keeps_unknown = false;
  bool embedded = false;  ///< The value is an object with apiVersion, kind and metadata.
  bool atomic_map = false;
  ListType list_type = ListType::kAtomic;
  std::vector<std::string> list_keys;  ///< Of a list of the type map.
  std::map<std::string, Owned, std::less<>> properties;
  Owned additional;             ///< For members that are not in `properties`.
  bool any_additional = false;  ///< They may be anything.
  Owned items;
  std::unique_ptr<JsonValue> default_value;  ///< Whole: with the defaults within it.
  std::size_t default_size = 0;              ///< Of its text.

  // The checks of a value.
  std::vector<std::string> required;
  std::vector<JsonValue> allowed;       ///< `enum`; empty when there is none.
  std::set<std::string> allowed_texts;  ///< The same as canonical texts.
  std::string format;
  TextFormat text_format = nullptr;
  std::unique_ptr<const re2::RE2> pattern;
  std::optional<std::int64_t> min_length, max_length, min_items, max_items, min_properties,
      max_properties;
  std::unique_ptr<JsonValue> minimum, maximum, multiple_of;
  bool above_minimum = false, below_maximum = false;  ///< exclusiveMinimum, exclusiveMaximum
  std::vector<Owned> all_of, any_of, one_of;
  Owned none_of;  ///< `not`

  // `x-kubernetes-validations`; see schema_rules.h.
  const JsonValue* declared_rules = nullptr;  ///< While the schema is read.
  std::string rules_path;                     ///< Of the declaration.
  std::vector<SchemaRule> rules;
  const cel::View* view = nullptr;             ///< How these see the value.
  bool compares = false;                       ///< A rule here or below looks at what was before.
  std::unique_ptr<const cel::View> root_view;  ///< Of the root: that of the whole object.

  /// The schema of a member. Null when there is none.
  const SchemaNode* member(std::string_view name) const {
    const auto property = properties.find(name);
    return property == properties.end() ? additional.get() : property->second.get();
  }
  /// Whether Kubernetes, and not the schema, specifies this member.
  bool is_implied(std::string_view name) const {
    return (root || embedded) && (name == "apiVersion" || name == "kind" || name == "metadata");
  }
};

/// Reads `openAPIV3Schema`. Throws BadSchema.
SchemaNode::Owned read_schema(const JsonValue& declaration);

/// Removes unknown fields and fills in defaults. Returns the paths of what it removed, up to a
/// limited length. False when there are too many defaults; then the value is incomplete.
bool shape_value(const SchemaNode& node, JsonValue* value, std::vector<std::string>* unknown,
                 const ReserveMemory& reserve = {});

/// Adds the errors of a value to `faults`, up to 64 KiB of text. Skips values that are the same in
/// `before`, which may be null; with `all_transitions`, their transition rules still run.
void check_value(const SchemaNode& node, const JsonValue& value, const JsonValue* before,
                 std::vector<SchemaFault>* faults, bool all_transitions = false);

/// A text that distinguishes an element from the others of its list: its keys, or the whole
/// element.
std::string key_text(const SchemaNode& list, const JsonValue& element);

/// Exact for whole numbers. Both must be numbers.
inline long double number_of(const JsonValue& value) {
  static_assert(sizeof(long double) > sizeof(double), "holds every 64-bit integer");
  const std::int64_t* const integer = value.integer();
  return integer != nullptr ? static_cast<long double>(*integer) : *value.fraction();
}

}  // namespace writ
