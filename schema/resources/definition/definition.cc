#include "schema/resources/definition.h"

#include <algorithm>

#include "schema/resources/definition/declaration.h"
#include "schema/resources/validation/field_path.h"

namespace writ {
namespace {

/// Calls `visit` for each value at the pointer. Lists on the way count with all their elements.
template <typename Value, typename Visit>
void visit_at(Value& value, std::string_view pointer, const Visit& visit) {
  if (pointer.empty()) return visit(value);
  if (auto* const elements = value.array()) {
    for (auto& element : *elements) visit_at(element, pointer, visit);
  } else if (auto* const members = value.object()) {
    const auto member = members->find(take_pointer_step(&pointer));
    if (member != members->end()) visit_at(member->second, pointer, visit);
  }
}

/// Removes descriptions for people. `names` says that the members are names of fields, not
/// keywords.
void remove_descriptions(JsonValue& schema, bool names) {
  if (JsonValue::Array* const array = schema.array())
    for (JsonValue& one : *array) remove_descriptions(one, false);
  if (schema.object() == nullptr) return;
  if (!names)
    for (const char* const keyword : {"description", "example", "externalDocs", "title"})
      schema.object()->erase(keyword);
  for (auto& [name, value] : *schema.object())
    if (names || (name != "default" && name != "enum"))
      remove_descriptions(value, !names && name == "properties");
}

JsonValue texts(const std::vector<std::string>& list) {
  return JsonValue::Array(list.begin(), list.end());
}

JsonValue declare(const Definition& definition) {
  const ResourceType& type = definition.type;
  // Functions are identified by the revision alone.
  JsonValue::Object indexes, ordered;
  for (const auto& [name, function] : definition.indexes) indexes.emplace(name, JsonValue());
  for (const auto& [name, function] : definition.ordered_indexes)
    ordered.emplace(name, JsonValue());
  JsonValue declaration = JsonValue::Object{
      {"group", type.group},
      {"version", type.version},
      {"kind", type.kind},
      {"plural", type.plural},
      {"singular", definition.singular},
      {"listKind", definition.list_kind},
      {"shortNames", texts(definition.short_names)},
      {"categories", texts(definition.categories)},
      {"namespaced", definition.namespaced},
      {"statusApart", definition.status_apart},
      {"indexes", std::move(indexes)},
      {"orderedIndexes", std::move(ordered)},
      {"sorted", texts(definition.sorted)},
      {"finalizers", texts(definition.finalizers)},
      {"revision", definition.revision},
  };
  remove_descriptions(declaration["schema"] = definition.schema.copy_declaration(), false);
  if (definition.schema.has_transition_rules()) declaration[kTransitionRules] = "always";
  return declaration;
}

std::string lower_case(std::string text) {
  for (char& c : text)
    if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
  return text;
}

}  // namespace

std::string release_text(ResourceRetention::Time time) {
  // Microseconds since 1970, padded with zeros so that they sort.
  const std::string digits =
      std::to_string(std::max<std::int64_t>(time.time_since_epoch().count(), 0));
  return std::string(18 - std::min<std::size_t>(digits.size(), 18), '0') + digits;
}

void complete(Definition* definition) {
  if (definition->retention)
    definition->indexes[kReleasedIndex] =
        [release_at = definition->retention->release_at](const JsonValue& object) {
          const JsonValue* const ends = object.find({"metadata", "deletionTimestamp"});
          const auto time = ends == nullptr ? release_at(object) : std::nullopt;
          std::vector<std::string> values;
          if (time)
            values.push_back(release_text(*time) + " " +
                             std::string(object.text_at({"metadata", "creationTimestamp"})) + " " +
                             std::string(object.text_at({"metadata", "uid"})));
          return values;
        };
  if (definition->references) definition->indexes[kReferredIndex] = definition->references;
  if (definition->singular.empty()) definition->singular = lower_case(definition->type.kind);
  if (definition->list_kind.empty()) definition->list_kind = definition->type.kind + "List";
  if (definition->declaration.is_null()) definition->declaration = declare(*definition);
}

std::vector<const JsonValue*> values_at(const JsonValue& object, std::string_view pointer) {
  std::vector<const JsonValue*> values;
  visit_at(object, pointer, [&](const JsonValue& value) {
    if (const JsonValue::Array* const elements = value.array())
      for (const JsonValue& element : *elements) values.push_back(&element);
    else
      values.push_back(&value);
  });
  return values;
}

void sort_lists(const std::vector<std::string>& sorted, JsonValue* object) {
  for (const std::string& pointer : sorted) {
    visit_at(*object, pointer, [](JsonValue& value) {
      JsonValue::Array* const elements = value.array();
      if (elements == nullptr) return;
      std::vector<std::pair<std::string, std::size_t>> order;
      for (std::size_t i = 0; i < elements->size(); ++i)
        order.emplace_back(json_text((*elements)[i]), i);
      std::ranges::sort(order);
      JsonValue::Array out;
      out.reserve(order.size());
      for (const auto& [text, i] : order) out.push_back(std::move((*elements)[i]));
      *elements = std::move(out);
    });
  }
}

std::optional<std::string> order_text(const JsonValue& value) {
  if (const std::string* const text = value.string()) return "1" + *text;
  const std::int64_t* const integer = value.integer();
  if (integer == nullptr) return std::nullopt;
  // With the sign bit flipped, negative numbers sort first.
  const std::uint64_t bits = static_cast<std::uint64_t>(*integer) ^ (std::uint64_t{1} << 63);
  std::string text = "0";
  for (int shift = 60; shift >= 0; shift -= 4) text += "0123456789abcdef"[bits >> shift & 0xf];
  return text;
}

}  // namespace writ
