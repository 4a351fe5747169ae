#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "service/resources/write/object_view.h"

namespace writ {

// As in Kubernetes, these finalizers store the propagation policy of an unfinished deletion.
inline constexpr char kOrphanFinalizer[] = "orphan";
inline constexpr char kForegroundFinalizer[] = "foregroundDeletion";

/// The policy that an object's finalizers name; kDefault for none.
Propagation stored_propagation(const JsonValue& object);

/// The deletion of one object.
struct DeletionRequest {
  std::string stream;
  Propagation propagation = Propagation::kDefault;
  Timestamp now;
  bool all_loaded = true;          ///< The view has every live dependent that matters.
  bool ignore_finalizers = false;  ///< Of this object, not of its dependents.
  /// Whether the requester may change a dependent like this. `after` is null for a deletion.
  std::function<bool(const JsonValue& before, const JsonValue* after)> allows;
  /// Whether a stored, terminating dependent blocks the foreground deletion of this uid.
  std::function<bool(const std::string& uid)> is_blocked;
  /// The request that marked a terminating object.
  std::function<DeletionRequester(const JsonValue& object)> marked_by;
  std::string actor;  ///< For whom `allows` answers.
};

struct DeletionPlan {
  struct Step {
    std::string stream;
    std::optional<JsonValue> after;  ///< Nothing: the object is removed.
    std::string owner;               ///< The stream through which it was reached.
  };
  std::vector<Step> steps;  ///< Dependents before their owners; the requested object is last.
  bool unfinished = false;  ///< An object waits for its dependents.
  bool refused = false;     ///< A rule keeps a dependent, and so its owners.
};

/// The effect of a deletion on the objects that `view` has loaded. The owner that is marked last
/// decides about a shared dependent, however long the others linger. An object is removed once it
/// has no finalizers and its dependents are marked (Background), gone (Foreground) or no longer its
/// own (Orphan); until then it is marked.
DeletionPlan plan_deletion(ObjectView& view, const DeletionRequest& request);

/// Whether a change only removes finalizers.
bool only_removes_finalizers(const JsonValue& before, const JsonValue& after);

}  // namespace writ
