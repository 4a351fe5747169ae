#pragma once

#include <map>
#include <string>
#include <vector>

#include "service/resources/write/deletion.h"
#include "service/resources/write/event_builder.h"

namespace writ {

/// The deletions of one write: loads dependents, runs their rules and records each DeletionPlan.
class Cascade {
 public:
  Cascade(const ResourceWrite& write, Reader& reader, WriteBatching& batching, ObjectView& view,
          EventBuilder& events, PreparedWrite& prepared)
      : write_(write),
        reader_(reader),
        batching_(batching),
        view_(view),
        events_(events),
        prepared_(prepared) {}

  /// Loads the objects owned by those that this write may delete, in one query. Call it first.
  void load_owned();
  /// Deletes an object and what it owns, unless finalizers or other owners prevent that.
  void end(const ResourceOperation& operation, std::size_t place, const std::string& stream);
  /// Owners decide with whose deletion an object goes. So whoever changes them must pass the delete
  /// rules of the object and of all that would go with it. Throws ResourceError.
  void check_adoption(const ResourceOperation& operation, const JsonValue& before,
                      const JsonValue& after);

 private:
  using Target = EventBuilder::Target;
  using Verb = ResourceOperation::Verb;

  void require_deletable(const ResourceOperation& operation, const JsonValue& object);
  bool is_blocked(const std::string& uid);
  bool may_cascade(const ResourceOperation& operation, std::size_t place, const JsonValue& before,
                   const JsonValue* after);
  std::string stream_of(const JsonValue& object) const;
  DeletionRequester marked_by(const JsonValue& object);
  bool has_requested(const Target& target);
  void record_mark(Target target, JsonValue marked);
  void record_dependent(const std::string& root, DeletionPlan::Step& step);

  const ResourceWrite& write_;
  Reader& reader_;
  WriteBatching& batching_;
  ObjectView& view_;
  EventBuilder& events_;
  PreparedWrite& prepared_;
  std::map<std::string, DeletionRequester> marks_;  // by stream
  bool all_owned_are_known_ = true;
  std::vector<std::string> deletable_;  // uids
  BlockedOwners blocked_;
};

}  // namespace writ
