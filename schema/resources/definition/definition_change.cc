#include "schema/resources/definition/definition_change.h"

#include <algorithm>

namespace writ {
namespace {

constexpr char kWhatToDo[] = "; declare a new version of the API for that";

bool has_flag(const JsonValue& schema, std::string_view keyword) {
  const JsonValue* const value = schema.find({keyword});
  return value != nullptr && *value == JsonValue(true);
}

/// The type of a node's values, in one word.
std::string_view type_of(const JsonValue& schema) {
  if (has_flag(schema, "x-kubernetes-int-or-string")) return "int-or-string";
  const std::string_view type = schema.text_at({"type"});
  return type.empty() ? "any" : type;
}

bool holds_type(std::string_view newer, std::string_view older) {
  return newer == older || newer == "any" || (newer == "number" && older == "integer") ||
         (newer == "int-or-string" && (older == "integer" || older == "string"));
}

bool keeps_unknown(const JsonValue& schema) {
  return has_flag(schema, "x-kubernetes-preserve-unknown-fields") ||
         has_flag(schema, "additionalProperties");
}

/// The schema of a member; null when there is none.
const JsonValue* member_of(const JsonValue& schema, std::string_view name) {
  if (const JsonValue* const property = schema.find({"properties", name})) return property;
  const JsonValue* const additional = schema.find({"additionalProperties"});
  return additional == nullptr || additional->object() == nullptr ? nullptr : additional;
}

std::string list_type_of(const JsonValue& schema) {
  const std::string_view type = schema.text_at({"x-kubernetes-list-type"});
  const JsonValue* const keys = schema.find({"x-kubernetes-list-map-keys"});
  return std::string(type.empty() ? "atomic" : type) + (keys == nullptr ? "" : json_text(*keys));
}

bool requires_member(const JsonValue& schema, const JsonValue& name) {
  const JsonValue* const names = schema.find({"required"});
  return names != nullptr && names->array() != nullptr &&
         std::ranges::find(*names->array(), name) != names->array()->end();
}

class Comparison {
 public:
  void compare(const JsonValue& older, const JsonValue& newer, const std::string& path) {
    const std::string_view before = type_of(older), now = type_of(newer);
    if (!holds_type(now, before)) {
      std::string reason = "the type changes from ";
      reason += before;
      reason += " to ";
      return tell(path, reason.append(now));
    }
    if (has_flag(older, "nullable") && !has_flag(newer, "nullable") && now != "any")
      tell(path, "null is no longer allowed");
    if (list_type_of(newer) != list_type_of(older) && list_type_of(newer) != "atomic")
      tell(path, "the list's type or keys change");
    if (has_flag(older, "x-kubernetes-embedded-resource") &&
        !has_flag(newer, "x-kubernetes-embedded-resource") && !keeps_unknown(newer))
      tell(path, "is no longer an embedded resource");
    const JsonValue* const elements = older.find({"items"});
    const JsonValue* const new_elements = newer.find({"items"});
    if (elements != nullptr && new_elements != nullptr)
      compare(*elements, *new_elements, path + "[*]");
    compare_members(older, newer, path);
  }

  void tell(const std::string& path, const std::string& reason) {
    reasons_ += (reasons_.empty() ? "" : "\n") + (path.empty() ? "the object" : path) + ": " +
                reason + kWhatToDo;
  }
  const std::string& reasons() const { return reasons_; }

 private:
  void compare_members(const JsonValue& older, const JsonValue& newer, const std::string& path) {
    const std::string before = path.empty() ? "" : path + ".";
    if (keeps_unknown(older) && !keeps_unknown(newer) && type_of(newer) != "any")
      tell(path, "fields that the schema does not name would be removed");
    if (const JsonValue* const properties = older.find({"properties"})) {
      for (const auto& [name, property] : *properties->object()) {
        if (const JsonValue* const now = member_of(newer, name))
          compare(property, *now, before + name);
        else if (!keeps_unknown(newer))
          tell(before + name, "the field is removed");
      }
    }
    const JsonValue* const additional = older.find({"additionalProperties"});
    if (additional != nullptr && additional->object() != nullptr) {
      const JsonValue* const now = newer.find({"additionalProperties"});
      if (now != nullptr && now->object() != nullptr)
        compare(*additional, *now, before + "*");
      else if (!keeps_unknown(newer))
        tell(before + "*", "the fields are removed");
    }
    const JsonValue* const required = newer.find({"required"});
    if (required == nullptr) return;
    for (const JsonValue& name : *required->array()) {
      const JsonValue* const member = member_of(newer, *name.string());
      const JsonValue* const filled = member == nullptr ? nullptr : member->find({"default"});
      if (!requires_member(older, name) && (filled == nullptr || filled->is_null()))
        tell(before + *name.string(), "the field is newly required and has no default");
    }
  }

  std::string reasons_;
};

}  // namespace

std::string find_broken_promises(const JsonValue& older, const JsonValue& newer) {
  Comparison comparison;
  for (const char* const field : {"kind", "namespaced"}) {
    const JsonValue* const before = older.find({field});
    const JsonValue* const now = newer.find({field});
    if (before != nullptr && now != nullptr && *before != *now)
      comparison.tell(field, "changes from " + json_text(*before) + " to " + json_text(*now));
  }
  const JsonValue* const before = older.find({"schema"});
  const JsonValue* const now = newer.find({"schema"});
  // A type without a schema accepts everything, and has nothing to compare.
  if (before != nullptr && now != nullptr && !now->is_null()) {
    if (before->is_null())
      comparison.tell("", "fields that the schema does not name would be removed");
    else
      comparison.compare(*before, *now, "");
  }
  return comparison.reasons();
}

}  // namespace writ
