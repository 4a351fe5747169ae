#pragma once

#include <optional>
#include <string>

#include "events/log/stream_kind.h"
#include "projections/resources/type_indexes.h"

namespace writ {

inline constexpr char kDefinitionKind[] = "definitions";
inline constexpr char kDefinitionCreated[] = "definition.created";  // frozen
inline constexpr char kDefinitionChanged[] = "definition.changed";  // frozen

/// The body of a definitions command: the new definition of a type, to be recorded if the log still
/// has `before`.
struct DefinitionCommand {
  std::string type;  ///< Its id.
  Position before;
  std::string declaration;
  TypeIndexes built;          ///< The new indexes, whose rows are there already
  Position built_up_to = {};  ///< of what was written up to here. The rest comes with the event.
};

/// Stores the definitions of types. Rejects a command whose `before` is not the latest, or that has
/// too much to index under the log's lock.
StreamKind definition_kind();

/// Its event; nothing when it is rejected.
std::optional<NewEvent> decide_definition(const DefinitionCommand& command, Reader& reader);

}  // namespace writ
