#include "projections/resources/type_indexes.h"

#include <algorithm>
#include <memory>

#include "events/errors.h"
#include "events/sha256.h"
#include "projections/resources/life_index.h"
#include "projections/resources/table.h"
#include "schema/resources/definition/declaration.h"
#include "schema/text/quote.h"

namespace writ {
namespace {

constexpr std::size_t kMaxEntryBytes = 512;  // of a value or a place in an index
constexpr std::size_t kIdDigits = 12;        // tells an index from those that its type had before

constexpr char kDeclarations[] =
    "SELECT DISTINCT ON (stream) payload, position, substr(stream, 12) FROM events WHERE stream > "
    "'definition/'"
    " AND stream < 'definition0' ORDER BY stream, version DESC";

std::string type_id(const JsonValue& declaration) {
  const auto text = [&](std::string_view name) { return std::string(declaration.text_at({name})); };
  return ResourceType{text("group"), text("version"), text("kind"), text("plural")}.id();
}

/// The third part of a resource's stream.
std::string_view type_of_stream(std::string_view stream) {
  for (int parts = 0; parts < 2; ++parts) stream.remove_prefix(stream.find('/') + 1);
  return stream.substr(0, stream.find('/'));
}

std::optional<TypeIndexes> indexes_of(const JsonValue& declaration, const std::string& type,
                                      const std::vector<Definition>& in_code) {
  if (!needs_code(declaration)) {
    Definition definition;
    const JsonValue& schema = *declaration.find({"schema"});
    read_declared_functions(declaration, schema.is_null() ? Schema() : Schema(schema), &definition);
    return TypeIndexes(definition);
  }
  for (const Definition& definition : in_code)
    if (definition.type.id() == type && index_ids(definition.declaration) == index_ids(declaration))
      return TypeIndexes(definition);
  return std::nullopt;
}

/// `indexes` may be null.
std::string entries_of(const TypeIndexes* indexes, const std::string& stream,
                       const std::string& payload, bool with_life) {
  // Most objects have neither and need no parsing.
  const auto has = [&](const char* name) { return payload.find(name) != std::string::npos; };
  if (indexes == nullptr && !has("ownerReferences") && !has("deletionTimestamp")) return "{}";
  std::optional<JsonValue> object;
  if (payload != kNoObject) object = read_stored(payload, stream);
  const JsonValue* const told = object ? &*object : nullptr;
  JsonValue::Object entries;
  try {
    if (indexes != nullptr) entries = indexes->entries(told);
  } catch (const NotIndexable& e) {
    throw NotIndexable(stream + ": " + e.what());
  }
  if (with_life) add_life_entries(told, entries);
  return json_text(entries);
}

}  // namespace

std::map<std::string, std::string> index_ids(const JsonValue& declaration) {
  std::map<std::string, std::string> ids;
  for (const char* const sort : {"indexes", "orderedIndexes"})
    for (const auto& [name, made_by] : *declaration.find({sort})->object()) {
      // A function is identified by its revision alone.
      const JsonValue& by = made_by.is_null() ? *declaration.find({"revision"}) : made_by;
      const std::string all = json_text(JsonValue::Array{type_id(declaration), sort, name, by});
      ids[name] = name + "@" + hex(sha256(all)).substr(0, kIdDigits);
    }
  return ids;
}

TypeIndexes::TypeIndexes(const Definition& definition) : ids_(index_ids(definition.declaration)) {
  for (const auto& [name, values] : definition.indexes) plain_[ids_.at(name)] = values;
  for (const auto& [name, values] : definition.ordered_indexes) ordered_[ids_.at(name)] = values;
}

void TypeIndexes::leave_out(const std::map<std::string, std::string>& ids) {
  for (const auto& [name, id] : ids) {
    if (const auto own = ids_.find(name); own == ids_.end() || own->second != id) continue;
    ids_.erase(name);
    plain_.erase(id);
    ordered_.erase(id);
  }
}

JsonValue::Object TypeIndexes::entries(const JsonValue* object) const {
  JsonValue::Object all;
  const auto add = [&](const std::string& id, std::string value, std::string place) {
    if (std::max(value.size(), place.size()) > kMaxEntryBytes)
      throw NotIndexable("the index " + id.substr(0, id.rfind('@')) +
                         " takes at most 512 bytes: " + quote_start(value, 64));
    all[id].array()->emplace_back(JsonValue::Array{std::move(value), std::move(place)});
  };
  for (const auto& [name, id] : ids_) all[id] = JsonValue::Array();
  if (object != nullptr) {
    for (const auto& [id, values] : plain_)
      for (std::string& value : values(*object)) add(id, std::move(value), "");
    for (const auto& [id, values] : ordered_)
      for (OrderedEntry& entry : values(*object))
        add(id, std::move(entry.value), std::move(entry.order));
  }
  return all;
}

void read_declarations(Connection& connection, const std::set<std::string>& skipped,
                       const std::function<void(JsonValue&, Position)>& visit) {
  for (const pqxx::row& row : connection.exec(kDeclarations)) {
    if (skipped.contains(row[2].c_str())) continue;
    JsonValue declaration = read_stored({row[0].c_str(), row[0].size()}, "a definition");
    visit(declaration, {row[1].as<std::int64_t>()});
  }
}

IndexMaker maker_of(const TypeIndexes& indexes) {
  IndexMaker maker;
  maker.entries = [indexes](const std::string& stream, const std::string& payload) {
    return entries_of(&indexes, stream, payload, false);
  };
  for (const auto& [name, id] : indexes.ids()) maker.made.push_back(id);
  return maker;
}

IndexMaker index_maker(Connection& connection, const std::vector<Definition>& in_code) {
  IndexMaker maker;
  maker.made = {kOwnedIndex, kEndingIndex};
  const auto known = std::make_shared<std::map<std::string, TypeIndexes, std::less<>>>();
  read_declarations(connection, {}, [&](const JsonValue& declaration, Position) {
    const std::string type = type_id(declaration);
    const std::map<std::string, std::string> ids = index_ids(declaration);
    if (ids.empty()) return;
    std::optional<TypeIndexes> indexes = indexes_of(declaration, type, in_code);
    for (const auto& [name, id] : ids) (indexes ? maker.made : maker.others).push_back(id);
    if (indexes)
      known->emplace(type, *std::move(indexes));
    else
      maker.left_out.push_back(type);
  });
  maker.entries = [known](const std::string& stream, const std::string& payload) {
    const auto type = known->find(type_of_stream(stream));
    return entries_of(type == known->end() ? nullptr : &type->second, stream, payload, true);
  };
  return maker;
}

}  // namespace writ
