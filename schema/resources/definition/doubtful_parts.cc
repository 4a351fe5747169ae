#include "schema/resources/definition/doubtful_parts.h"

#include <algorithm>
#include <array>

#include "schema/cel/syntax.h"
#include "schema/resources/validation/text_format.h"
#include "schema/text/near_miss.h"
#include "schema/text/quote.h"

namespace writ {
namespace {

using cel::Syntax;

/// What a value lacks to have a limit; "" when it has one or needs none.
std::string missing_bound(const JsonValue& schema) {
  if (schema.text_at({"type"}) == "array" && schema.find({"maxItems"}) == nullptr)
    return "maxItems";
  const JsonValue* const additional = schema.find({"additionalProperties"});
  const bool is_map = additional != nullptr && *additional != JsonValue(false);
  return is_map && schema.find({"maxProperties"}) == nullptr ? "maxProperties" : "";
}

/// An expression, and what its value must be.
struct Expression {
  std::string pointer, text;
  cel::Kind gives = cel::Kind::kNull;  ///< Any.
  bool old_is_optional = true;
};

class Search {
 public:
  /// `around` names the unbounded value around the place, and what it lacks; "" for none.
  void look(const JsonValue& schema, const std::string& pointer, const std::string& path,
            const std::string& around) {
    if (const JsonValue* const rules = schema.find({"x-kubernetes-validations"}))
      look_at_rules(*rules, pointer + "/x-kubernetes-validations/", schema, path, around);
    look_at_required(schema, pointer);
    look_at_format(schema, pointer);
    const auto below = [&](const char* keyword, const char* name) {
      const JsonValue* const element = schema.find({keyword});
      const std::string missing = missing_bound(schema);
      if (element != nullptr && element->object() != nullptr)
        look(*element, pointer + "/" + keyword, path + name,
             missing.empty() ? around : path + " has no " + missing);
    };
    below("items", "[*]");
    below("additionalProperties", ".*");
    if (const JsonValue* const properties = schema.find({"properties"}))
      for (const auto& [name, property] : *properties->object())
        look(property, pointer + "/properties" + pointer_step(name),
             path.empty() ? name : path + "." + name, around);
  }

  void look_at_rules(const JsonValue& rules, const std::string& pointer, const JsonValue& schema,
                     const std::string& path, const std::string& around) {
    const bool in_schema = pointer != "/rules/";
    std::size_t index = 0;
    for (const JsonValue& rule : *rules.array()) {
      const JsonValue* const optional = rule.find({"optionalOldSelf"});
      look_at(
          {pointer + std::to_string(index++) + "/rule", std::string(rule.text_at({"rule"})),
           cel::Kind::kBool, !in_schema || (optional != nullptr && *optional == JsonValue(true))},
          schema, path, around);
    }
  }

  void look_at(const Expression& expression, const JsonValue& schema, const std::string& path,
               const std::string& around) {
    const ExpressionTypes types =
        find_types(expression.text, schema, expression.old_is_optional, expression.gives);
    for (const std::string& fault : types.faults)
      found_.faults.push_back(
          {expression.pointer, quote_start(expression.text, 128) + " " + fault});
    for (const auto& type : types.look_ups) found_.look_ups.push_back({expression.pointer, type});
    if (around.empty())
      look_into(cel::parse(expression.text), expression, schema, path);
    else
      add_unbounded(expression, around);
  }

  DoubtfulParts take() { return std::move(found_); }

 private:
  void add_unbounded(const Expression& expression, const std::string& why) {
    found_.warnings.push_back(
        {expression.pointer, quote_start(expression.text, 128) + " has no bound: " + why});
  }

  /// Unknown fields are removed, so nobody could ever give these.
  void look_at_required(const JsonValue& schema, const std::string& pointer) {
    const JsonValue* const required = schema.find({"required"});
    const JsonValue* const additional = schema.find({"additionalProperties"});
    if (required == nullptr || required->array() == nullptr || additional != nullptr ||
        schema.find({"x-kubernetes-preserve-unknown-fields"}) != nullptr)
      return;
    for (const JsonValue& name : *required->array()) {
      const std::string text = name.string() == nullptr ? "" : *name.string();
      const bool of_each_object = text == "apiVersion" || text == "kind" || text == "metadata";
      if (schema.find({"properties", text}) == nullptr && !(pointer.empty() && of_each_object))
        found_.faults.push_back({pointer + "/required",
                                 quote(text) + " is not among the properties, so no object can be "
                                               "valid"});
    }
  }

  /// Unknown formats are allowed, and not checked.
  void look_at_format(const JsonValue& schema, const std::string& pointer) {
    static const std::vector<std::string> known = {
        "byte",     "cidr",  "date",  "date-time", "double", "duration", "email", "float",
        "hostname", "int32", "int64", "ipv4",      "ipv6",   "password", "uri",   "uuid"};
    const std::string format(schema.text_at({"format"}));
    if (format.empty() || find_text_format(format) != nullptr ||
        std::ranges::find(known, format) != known.end())
      return;
    if (const std::string near = nearest_name(format, known); !near.empty())
      found_.warnings.push_back({pointer + "/format", quote(format) +
                                                          " is not a known format, so nothing is "
                                                          "checked; did you mean `" +
                                                          near + "`?"});
  }

  /// Whether a macro visits the elements of a field of `self`.
  void look_into(const Syntax& syntax, const Expression& expression, const JsonValue& schema,
                 const std::string& path) {
    constexpr std::array<std::string_view, 9> kMacros = {
        "all", "exists", "exists_one",    "existsOne",   "filter",
        "map", "sum",    "transformList", "transformMap"};
    if (syntax.kind == Syntax::Kind::kMethod &&
        std::ranges::find(kMacros, syntax.name) != kMacros.end()) {
      std::string at = path;
      const JsonValue* const range = find_field(syntax.parts.front(), schema, &at);
      const std::string missing = range == nullptr ? "" : missing_bound(*range);
      if (!missing.empty()) {
        add_unbounded(expression, at + " has no " + missing);
        return;
      }
    }
    for (const Syntax& part : syntax.parts) look_into(part, expression, schema, path);
  }

  /// The schema of `self.a.b`; null for anything else.
  static const JsonValue* find_field(const Syntax& syntax, const JsonValue& self,
                                     std::string* path) {
    if (syntax.kind == Syntax::Kind::kName) return syntax.name == "self" ? &self : nullptr;
    if (syntax.kind != Syntax::Kind::kSelect) return nullptr;
    const JsonValue* const outer = find_field(syntax.parts.front(), self, path);
    const JsonValue* const found =
        outer == nullptr ? nullptr : outer->find({"properties", syntax.name});
    *path += (path->empty() ? "" : ".") + syntax.name;
    return found;
  }

  DoubtfulParts found_;
};

}  // namespace

DoubtfulParts find_doubtful_parts(const JsonValue& schema) {
  Search search;
  search.look(schema, "", "", "");
  return search.take();
}

DoubtfulParts find_doubtful_parts(const JsonValue::Object& spec, const JsonValue& schema) {
  Search search;
  for (const auto& [member, value] : spec) {
    if (value.is_null()) continue;
    if (member == "rules") search.look_at_rules(value, "/rules/", schema, "", "");
    if (member != "indexes" && member != "orderedIndexes" && member != "printer" &&
        member != "retention")
      continue;
    const cel::Kind gives = member == "printer" ? cel::Kind::kString : cel::Kind::kNull;
    for (const auto& [name, by] : *value.object())
      if (by.string() != nullptr && !by.string()->starts_with('/'))
        search.look_at({"/" + member + pointer_step(name), *by.string(),
                        name == "canEvict" ? cel::Kind::kBool : gives},
                       schema, "", "");
  }
  return search.take();
}

}  // namespace writ
