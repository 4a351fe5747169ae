#include "schema/resources/definition/declaration.h"

#include <set>

#include "schema/resources/rules/expressions.h"

namespace writ {
namespace {

std::vector<std::string> texts_at(const JsonValue& object, const std::string& pointer) {
  std::set<std::string> seen;
  std::vector<std::string> texts;
  for (const JsonValue* const value : values_at(object, pointer)) {
    if (value->is_null() || value->array() != nullptr || value->object() != nullptr) continue;
    std::string text = value->string() != nullptr ? *value->string() : json_text(*value);
    if (seen.insert(text).second) texts.push_back(std::move(text));
  }
  return texts;
}

std::vector<std::string> list_of(const JsonValue& declaration, std::string_view name) {
  std::vector<std::string> texts;
  for (const JsonValue* const value : values_at(declaration, "/" + std::string(name)))
    texts.push_back(*value->string());
  return texts;
}

bool is_true(const JsonValue& declaration, std::string_view name) {
  return *declaration.find({name}) == JsonValue(true);
}

/// An index by a JSON Pointer: the texts, numbers and truth values that `values_at` finds there.
Definition::Values index_at(const std::string& pointer) {
  return [pointer](const JsonValue& object) { return texts_at(object, pointer); };
}

/// An ordered index by two pointers. An object whose order is neither a text nor a whole number is
/// in none of its lists.
Definition::OrderedValues ordered_index_at(const std::string& value, const std::string& order) {
  return [value, order](const JsonValue& object) {
    std::vector<OrderedEntry> entries;
    const std::vector<const JsonValue*> orders = values_at(object, order);
    const auto place = orders.size() == 1 ? order_text(*orders.front()) : std::nullopt;
    if (!place) return entries;
    for (std::string& one : texts_at(object, value)) entries.push_back({std::move(one), *place});
    return entries;
  };
}

void read_index(const std::string& name, const JsonValue& declared, const SharedView& view,
                Definition* definition) {
  if (name == kReleasedIndex || name == kReferredIndex) return;  // come with the retention
  const std::string& by = *declared.string();
  definition->indexes[name] = by.starts_with('/') ? index_at(by) : index_by(by, view);
}

void read_ordered_index(const std::string& name, const JsonValue& declared, const SharedView& view,
                        Definition* definition) {
  definition->ordered_indexes[name] =
      declared.string() != nullptr ? ordered_index_by(*declared.string(), view)
                                   : ordered_index_at(std::string(declared.text_at({"value"})),
                                                      std::string(declared.text_at({"order"})));
}

}  // namespace

bool needs_code(const JsonValue& declaration) {
  const JsonValue* const revision = declaration.find({"revision"});
  return revision == nullptr || *revision != JsonValue(0);
}

void read_declared_functions(const JsonValue& declaration, const Schema& schema,
                             Definition* definition) {
  const SharedView view = schema.view();
  const auto read = [&](const std::string& member, const auto& take) {
    for (const auto& [name, declared] : *declaration.find({member})->object()) {
      try {
        take(name, declared, view, definition);
      } catch (const BadSchema& e) {
        throw BadSchema("/" + member + pointer_step(name), e.rule());
      }
    }
  };
  read("indexes", read_index);
  read("orderedIndexes", read_ordered_index);
  read_expressions(declaration, view, definition);
  definition->conditions = declaration.find({"conditions"}) != nullptr;
  definition->declaration = declaration;
  complete(definition);
}

Definition read_names(const JsonValue& declaration) {
  const auto text = [&](std::string_view name) { return std::string(declaration.text_at({name})); };
  Definition definition;
  definition.type = {text("group"), text("version"), text("kind"), text("plural")};
  definition.singular = text("singular");
  definition.list_kind = text("listKind");
  definition.short_names = list_of(declaration, "shortNames");
  definition.categories = list_of(declaration, "categories");
  definition.namespaced = is_true(declaration, "namespaced");
  definition.status_apart = is_true(declaration, "statusApart");
  return definition;
}

Definition read_declaration(const JsonValue& declaration, const Schema* compiled) {
  Definition definition = read_names(declaration);
  if (const JsonValue& schema = *declaration.find({"schema"}); !schema.is_null())
    definition.schema = compiled != nullptr ? *compiled : Schema(schema);
  if (declaration.find({kTransitionRules}) == nullptr)
    definition.schema = definition.schema.skipping_unchanged_values();
  definition.sorted = list_of(declaration, "sorted");
  definition.finalizers = list_of(declaration, "finalizers");
  definition.revision = 0;
  read_declared_functions(declaration, definition.schema, &definition);
  return definition;
}

}  // namespace writ
