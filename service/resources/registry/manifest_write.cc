#include "service/resources/registry/manifest_write.h"

#include <algorithm>

#include "events/errors.h"
#include "projections/replay/reindex.h"
#include "projections/resources/table.h"
#include "schema/resources/definition/declaration.h"
#include "schema/resources/definition/definition_file.h"
#include "service/identity/method_access.h"
#include "service/resources/built_in_types.h"
#include "service/resources/registry/plan_definition.h"

namespace writ {
namespace {

/// A manifest is read as a file without a name that has one line.
std::string without_line(const std::string& message) {
  return message.starts_with(":1: ") ? message.substr(4) : message;
}

}  // namespace

bool check_manifest_access(const RequestContext& context, const Definitions& types,
                           const std::vector<ResourceOperation>& operations) {
  if (std::ranges::none_of(
          operations, [](const auto& one) { return one.type->built_in == BuiltIn::kManifest; }))
    return false;
  require_role_in_namespace(context, Role::kAdmin, "");
  if (context.caller.instance != kManifestInstance)
    throw ResourceError(
        403, "Forbidden", "Forbidden",
        "definitions are shared by all plugin instances; use a token of the instance default");
  if (operations.size() > 1)
    throw ResourceError::bad_request(
        "a CustomResourceDefinition or ResourceRules cannot be committed with other operations; "
        "send it alone");
  for (const KnownDefinition& type : types.all())
    if (type.is_declared() && type.crd_name() == operations.front().name) {
      const bool creates = operations.front().verb == ResourceOperation::Verb::kCreate &&
                           operations.front().type == &crd_type();
      throw ResourceError(creates ? 409 : 403, creates ? "AlreadyExists" : "Forbidden",
                          "DeclaredByServer",
                          type.crd_name() + " is declared by the server, in " + type.source +
                              "; change it there and restart with --apply-definitions");
    }
  return true;
}

std::vector<DefinitionCommand> ManifestWrite::plan(const std::string& manifest, bool dry_run) {
  std::vector<DefinitionCommand> commands;
  try {
    std::vector<Definition> versions = compile(manifest);
    check_names(versions);
    for (Definition& version : versions) {
      const std::string id = version.type.id();
      auto command = plan_definition(
          registry_.conninfo(), version, read(definition_stream(id)), [&](const JsonValue& older) {
            if (needs_code(older))
              refuse(id +
                     " is defined in code; only a server can change it, with --apply-definitions");
            if (older.find({"rules"}) != nullptr && !version.validate)
              context_.warn(id +
                            " loses its validation rules; apply ResourceRules to restore them");
            replaces_indexes_ |= index_ids(older) != index_ids(version.declaration);
          });
      if (command) commands.push_back(*std::move(command));
    }
    if (!dry_run) build_indexes(commands);
  } catch (const BadDefinition& e) {
    refuse(e.what());
  } catch (const StartError& e) {
    refuse(e.what());
  } catch (const NotIndexable& e) {
    refuse(e.what());
  }
  return commands;
}

void ManifestWrite::finish() {
  try {
    const auto types =
        registry_.refresh(std::chrono::steady_clock::now() + std::chrono::seconds(30));
    build_.reset();
    for (const KnownDefinition& type : types->all())
      if (!type.retired && type.crd_name() == operation_.name)
        reindex_if_stale(registry_.conninfo(), type, type.recorded);
    if (replaces_indexes_) IndexBuild(registry_.conninfo()).remove_unused();
  } catch (const std::runtime_error&) {  // an error would misreport the committed write
    context_.warn(
        "the definition is recorded, but its indexes may be out of date; send it again with "
        "kubectl replace");
  }
}

void ManifestWrite::refuse(const std::string& why) const {
  throw ResourceError::invalid(operation_.about(), "FieldValueInvalid", "spec", without_line(why));
}

Latest ManifestWrite::read(const std::string& stream) {
  Latest latest = events_.read({stream}, context_.deadline).latest.front();
  reads_[stream] = latest ? latest->position : Position();
  return latest;
}

std::vector<Definition> ManifestWrite::compile(const std::string& manifest) {
  const auto text_of = [&](const KnownDefinition& kind) -> std::string {
    if (&kind == operation_.type) return manifest;
    const Latest latest = read(manifest_stream(kind, operation_.name));
    return latest && latest->payload != kNoObject ? latest->payload : "";
  };
  const std::string crd = text_of(crd_type()), rules = text_of(rules_type());
  if (crd.empty() && manifest.empty()) return {};
  if (crd.empty())
    refuse("there is no CustomResourceDefinition " + operation_.name + "; apply it first");
  memory_.add(8 * (parsed_size(crd) + parsed_size(rules)));
  std::vector<DefinitionFile> files = {{"", crd}};
  if (!rules.empty())
    files.push_back({operation_.type == &rules_type() ? "" : "its ResourceRules", rules});
  std::vector<Definition> versions =
      read_definitions(std::move(files), nullptr,
                       [&](const std::string& warning) { context_.warn(without_line(warning)); });
  if (versions.empty())
    refuse(
        "at least one version must be served; to retire the type, delete its "
        "CustomResourceDefinition");
  return versions;
}

void ManifestWrite::check_names(const std::vector<Definition>& versions) const {
  const auto types = registry_.refresh(context_.deadline);
  for (const KnownDefinition& other : types->all()) {
    if (other.retired) continue;
    if (other.crd_name() != operation_.name) {
      if (!versions.empty() && other.type.group == versions.front().type.group &&
          other.type.kind == versions.front().type.kind)
        refuse("the kind " + other.type.kind + " belongs to " + other.crd_name() +
               "; choose another");
    } else if (std::ranges::none_of(versions, [&](const Definition& one) {
                 return one.type.version == other.type.version;
               })) {
      context_.warn(
          other.type.id() +
          " is retired: its objects are kept, and return when the version is served again");
    }
  }
  for (const KnownDefinition& other : built_in_types())
    if (!versions.empty() && other.type.group == versions.front().type.group)
      refuse("the group " + other.type.group + " is built in; choose another");
}

void ManifestWrite::build_indexes(std::vector<DefinitionCommand>& commands) {
  for (DefinitionCommand& command : commands) {
    if (command.built.empty()) continue;
    if (!build_) build_.emplace(registry_.conninfo());
    // The previous holder of the lock may have activated the same indexes. The sequencer rejects
    // this attempt then.
    if (read(definition_stream(command.type))->position != command.before) return;
    command.built_up_to = build_->build(command.type, command.built);
  }
  for (DefinitionCommand& command : commands)
    if (!command.built.empty())
      command.built_up_to = build_->catch_up(command.type, command.built, command.built_up_to);
}

}  // namespace writ
