#pragma once

#include <memory>

#include "events/log/stream_kind.h"
#include "service/resources/registry/definition_kind.h"
#include "service/resources/write/prepare.h"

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
  bool dry_run = false;                          ///< It is accepted without its events.
  WriteBatching batching = {};                   ///< As `prepared` has left it.
  std::vector<DefinitionCommand> declared = {};  ///< By a manifest; recorded with it.
};

/// Refuses a prepared write because something that it depends on has changed.
struct ResourcesMoved {};
/// The same, after its look-ups took too long to prepare it again under the log's lock.
struct TooSlowUnderLock {};

/// Decides resources commands: whether everything that they were prepared with is still true. They
/// are rejected with one of these or a ResourceError, or fail with DefinitionChanged. `in_code` are
/// the definitions that this program makes in code; see types.h.
StreamKind resource_kind(std::vector<Definition> in_code);

}  // namespace writ
