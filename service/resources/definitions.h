#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "events/types.h"
#include "projections/resources/type_indexes.h"
#include "schema/resources/definition.h"

namespace writ {

/// How the objects of a type that needs no definition are stored.
enum class BuiltIn {
  kNo,
  kNamespace,  ///< In the log, if created explicitly.
  kManifest,   ///< In the log, together with the definitions that it declares.
  kExpiring,   ///< Outside the log.
};

/// A definition in the log.
struct KnownDefinition : Definition {
  /// Drops the schema from `declaration`: it is large, and the log has it.
  KnownDefinition(Definition definition, Position at);
  static KnownDefinition retire(JsonValue declaration, Position at);

  /// The name of an index in the table; "" for "".
  std::string id_of(std::string_view index) const {
    return index.empty() ? "" : stored_indexes.ids().at(std::string(index));
  }

  std::string crd_name() const { return type.plural + "." + type.group; }
  /// By this server's files or code.
  bool is_declared() const { return !retired && manifest.value == 0; }
  std::string stream() const { return definition_stream(type.id()); }

  /// Only the log still knows the type. Its objects can be read, and an administrator can delete
  /// them.
  bool retired = false;

  /// The position of the event with this definition. If there is a newer one, another process has
  /// changed it.
  Position recorded;
  TypeIndexes stored_indexes;
  Position manifest = {};  ///< Of the CustomResourceDefinition that was applied for it; 0 for none.
  BuiltIn built_in = BuiltIn::kNo;
};

/// The types that are served. Never changes.
class Definitions {
 public:
  Definitions() = default;
  explicit Definitions(std::vector<KnownDefinition> all);

  // Null when there is none. They also find built-in types, but only `find_plural` finds expiring
  // ones.
  const KnownDefinition* find_plural(std::string_view api_version, std::string_view plural) const;
  const KnownDefinition* find_kind(std::string_view api_version, std::string_view kind) const;
  const KnownDefinition* find_id(std::string_view id) const;  ///< `notes.v1.personal.example`
  const KnownDefinition* find(const ResourceType& type) const { return find_id(type.id()); }

  /// Without the built-in ones.
  const std::vector<KnownDefinition>& all() const { return all_; }

 private:
  std::vector<KnownDefinition> all_;
  // By the apiVersion and the name, with a space between them.
  std::map<std::string, std::size_t> by_plural_, by_kind_;
  std::map<std::string, std::size_t, std::less<>> by_id_;
};

}  // namespace writ
