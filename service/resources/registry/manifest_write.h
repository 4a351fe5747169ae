#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "projections/replay/index_build.h"
#include "service/resources/operation.h"
#include "service/resources/registry/definition_kind.h"
#include "service/resources/registry/type_registry.h"
#include "service/rpc/context.h"
#include "service/rpc/memory_reservation.h"

namespace writ {

/// Throws unless the caller may write the manifests among these operations. True if there is one.
bool check_manifest_access(const RequestContext& context, const Definitions& types,
                           const std::vector<ResourceOperation>& operations);

/// What one attempt to write a CustomResourceDefinition or ResourceRules does to definitions.
class ManifestWrite {
 public:
  /// Adds what it reads to `reads`.
  ManifestWrite(TypeRegistry& registry, StateReader& events, const RequestContext& context,
                const ResourceOperation& operation, std::map<std::string, Position>& reads)
      : registry_(registry),
        events_(events),
        context_(context),
        operation_(operation),
        reads_(reads),
        memory_(&context) {}

  /// Checks the manifest, "" for a deleted one, and builds new indexes. Returns the definitions to
  /// record with it. Throws ResourceError.
  std::vector<DefinitionCommand> plan(const std::string& manifest, bool dry_run);
  /// Serves the types once they are committed.
  void finish();

 private:
  [[noreturn]] void refuse(const std::string& why) const;
  Latest read(const std::string& stream);
  std::vector<Definition> compile(const std::string& manifest);
  void check_names(const std::vector<Definition>& versions) const;
  void build_indexes(std::vector<DefinitionCommand>& commands);

  TypeRegistry& registry_;
  StateReader& events_;
  const RequestContext& context_;
  const ResourceOperation& operation_;
  std::map<std::string, Position>& reads_;
  MemoryReservation memory_;
  bool replaces_indexes_ = false;
  std::optional<IndexBuild> build_;
};

}  // namespace writ
