#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "events/types.h"
#include "projections/resources/dependents.h"
#include "schema/json/value.h"
#include "schema/resources/limits.h"
#include "service/resources/definitions.h"
#include "service/resources/error.h"

namespace writ {

inline constexpr char kDefaultNamespace[] = "v1";

inline constexpr std::size_t kMostOperations = 100;  ///< Of one commit.

/// What a deletion does with the object's dependents: Kubernetes' `propagationPolicy`.
enum class Propagation {
  kDefault,  ///< What the object's finalizers say, else kBackground.
  kBackground,
  kForeground,
  kOrphan,
};

/// One change that a caller asks for.
struct ResourceOperation {
  enum class Verb { kCreate, kReplace, kMergePatch, kJsonPatch, kDelete };
  enum class Part {
    kWhole,     ///< Spec, status, labels, annotations; finalizers can only be removed.
    kObject,    ///< The same, but status is left alone where it is written by itself.
    kStatus,    ///< Status alone.
    kMetadata,  ///< Labels and annotations alone.
  };

  Verb verb;
  Part part = Part::kWhole;
  const KnownDefinition* type;
  std::string name_space;
  std::string name;              ///< "" for a create that leaves it to us.
  std::string uid;               ///< Which the object must have; "" for any.
  std::string resource_version;  ///< The same.
  JsonValue body;                ///< The object or the patch.
  bool strict = false;           ///< Unknown fields are refused.
  bool only_part = false;        ///< A change of anything else than `part` is refused, not ignored.

  /// What the event should contain about the change.
  std::map<std::string, std::string> detail = {};
  /// An event whose content is in `body`, and which must not have been erased; 0 for none.
  Position copied_from = {};
  Propagation propagation = Propagation::kDefault;
  /// Unknown fields of the request that are not in `body`.
  std::vector<std::string> unknown = {};
  bool sees_cluster_scope = true;  ///< The caller may read cluster-scoped objects.

  ResourceName about() const { return {type->type, name_space, name}; }
};

/// The result of one operation.
struct ResourceResult {
  ResourceName about;
  std::string uid;
  std::string text;                  ///< The object as it was left; "" once it is deleted.
  Position position;                 ///< Of its last event.
  bool created = false;              ///< By this operation.
  std::vector<std::string> unknown;  ///< Fields that were not stored.
  std::string warning = {};          ///< Why a cascade is blocked, as far as the caller may know.
};

/// All operations of a request: all of them take place, or none.
struct ResourceWrite {
  std::string instance, actor;
  Timestamp now;
  /// New names and uids are derived from this, so that a repeated request gets the same ones.
  std::string seed;
  std::vector<ResourceOperation> operations;
  std::int64_t past = 0;  ///< Of the log: a resourceVersion is a position and this.
  std::shared_ptr<const ResourceLimits> limits = {};       ///< Null: none but that of an object.
  std::shared_ptr<const struct RecentTotals> totals = {};  ///< May be null.
  /// The server continues deletions that were requested earlier.
  bool continues_deletions = false;
  /// The dependents to process, instead of the first ones that are found.
  std::optional<OwnedResources> dependents = {};
  /// The types were refreshed for this write, so a kind that they lack does not exist.
  bool knows_all_types = false;
};

}  // namespace writ
