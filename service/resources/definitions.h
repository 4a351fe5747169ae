#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "events/types.h"
#include "projections/resources/type_indexes.h"
#include "schema/resources/definition.h"

namespace writ {

/// A definition in the log.
struct KnownDefinition : Definition {
  KnownDefinition(Definition definition, Position at)
      : Definition(std::move(definition)), recorded(at), stored_indexes(*this) {}

  /// The name of an index in the table; "" for "".
  std::string id_of(std::string_view index) const {
    return index.empty() ? "" : stored_indexes.ids().at(std::string(index));
  }

  std::string stream() const { return definition_stream(type.id()); }

  /// Only the log still knows the type. Its objects can be read, and an administrator can delete
  /// them.
  bool retired = false;

  /// The position of the event with this definition. If there is a newer one, another process has
  /// changed it.
  Position recorded;
  TypeIndexes stored_indexes;
};

/// The types that are served. Never changes.
class Definitions {
 public:
  Definitions() = default;
  explicit Definitions(std::vector<KnownDefinition> all);

  // Null when there is none.
  const KnownDefinition* find_plural(std::string_view api_version, std::string_view plural) const;
  const KnownDefinition* find_kind(std::string_view api_version, std::string_view kind) const;
  const KnownDefinition* find_id(std::string_view id) const;  ///< `notes.v1.personal.example`
  const KnownDefinition* find(const ResourceType& type) const {
    return find_plural(type.api_version(), type.plural);
  }

  const std::vector<KnownDefinition>& all() const { return all_; }

 private:
  std::vector<KnownDefinition> all_;
  // By the apiVersion and the name, with a space between them.
  std::map<std::string, std::size_t> by_plural_, by_kind_;
  std::map<std::string, std::size_t, std::less<>> by_id_;
};

}  // namespace writ
