#pragma once

#include <memory>

#include "events/log/stream_kind.h"
#include "service/resources/prepare.h"

namespace writ {

inline constexpr char kResourceKind[] = "resources";

/// The body of a resources command is a shared pointer to this.
struct ResourceCommand {
  std::shared_ptr<const ResourceWrite> write;
  std::shared_ptr<const Definitions> definitions;
  PreparedWrite prepared;
  /// What to do when the log has changed since: prepare the write again under the log's lock,
  /// instead of refusing it. Then `prepared` is what was written.
  bool insist = false;
  bool dry_run = false;         ///< Refuse it with WouldBeWritten where it would be accepted.
  WriteBatching batching = {};  ///< As `prepared` has left it.
};

/// Refuses a prepared write because something that it depends on has changed.
struct ResourcesMoved {};
/// The same, after its look-ups took too long to prepare it again under the log's lock.
struct TooSlowUnderLock {};
/// Refuses a dry run that found no other error.
struct WouldBeWritten {};

/// Decides resources commands: whether everything that they were prepared with is still true. They
/// are rejected with one of these or a ResourceError, or fail with DefinitionChanged. `in_code` are
/// the definitions that this program makes in code; see types.h.
StreamKind resource_kind(std::vector<Definition> in_code);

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

}  // namespace writ
