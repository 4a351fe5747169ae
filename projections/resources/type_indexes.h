#pragma once

#include <functional>
#include <map>
#include <set>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "events/log/stream_kind.h"
#include "schema/resources/definition.h"

namespace writ {

inline constexpr std::string_view kDefinitionStreamPrefix = "definition/";
/// The stream that has the definitions of a type, by its id.
inline std::string definition_stream(const std::string& type) {
  return std::string(kDefinitionStreamPrefix) + type;
}

/// The type's definition in the log has changed since it was read. There was no effect.
class DefinitionChanged : public std::runtime_error {
 public:
  explicit DefinitionChanged(const std::string& of)
      : std::runtime_error("the definition of " + of + " has changed"), type(of) {}

  std::string type;  ///< Its id.
};

/// The indexes of one type, as in the table `resource_index`. Each has an id that depends on how
/// its rows are computed. So a changed index is a new one: its rows stand beside the old ones,
/// which programs that do not yet know the change still use.
class TypeIndexes {
 public:
  TypeIndexes() = default;
  /// `definition` has its declaration and the functions of its indexes.
  explicit TypeIndexes(const Definition& definition);

  /// By the names of the indexes.
  const std::map<std::string, std::string>& ids() const { return ids_; }
  bool empty() const { return ids_.empty(); }

  /// Also forgets the indexes that another declaration has.
  void leave_out(const std::map<std::string, std::string>& ids);

  /// An object's entries in all indexes, as written with its event. Null: the object no longer
  /// exists. Throws NotIndexable.
  JsonValue::Object entries(const JsonValue* object) const;

 private:
  std::map<std::string, std::string> ids_;
  std::map<std::string, Definition::Values> plain_;  // by id, as the next
  std::map<std::string, Definition::OrderedValues> ordered_;
};

/// The ids of the indexes of a declaration, by their names.
std::map<std::string, std::string> index_ids(const JsonValue& declaration);

/// Visits the newest definition of each type that ever existed, except the types in `skipped`.
void read_declarations(Connection& connection, const std::set<std::string>& skipped,
                       const std::function<void(JsonValue& declaration, Position)>& visit);

/// Makes the entries of one type's objects in some indexes. Names an object whose entries are too
/// long.
IndexMaker maker_of(const TypeIndexes& indexes);

/// Makes the entries of resources by the definitions in the log. `in_code` are those of this
/// program: a type is left out if its indexes are functions that this program does not have.
IndexMaker index_maker(Connection& connection, const std::vector<Definition>& in_code);

}  // namespace writ
