#include "service/resources/write/deletion.h"

#include <algorithm>
#include <map>
#include <set>

#include "projections/resources/life_index.h"
#include "service/resources/write/object.h"
#include "service/resources/write/owners.h"

namespace writ {
namespace {

JsonValue::Array metadata_list(const JsonValue& object, std::string_view field) {
  const JsonValue* const list = find_metadata(object, field);
  return list == nullptr || list->array() == nullptr ? JsonValue::Array() : *list->array();
}

void set_metadata_list(JsonValue& object, const std::string& field, JsonValue::Array list) {
  if (list.empty())
    object["metadata"].object()->erase(field);
  else
    object["metadata"][field] = std::move(list);
}

class DeletionPlanner {
 public:
  DeletionPlanner(ObjectView& view, const DeletionRequest& request)
      : view_(view), request_(request) {}

  DeletionPlan run() {
    add({request_.stream, "", requested_policy()});
    for (std::size_t i = 0; i < deleted_.size(); ++i)
      if (deleted_[i].policy != Propagation::kOrphan) visit(i, &DeletionPlanner::cascade);
    for (std::size_t i = 0; i < deleted_.size(); ++i)
      if (deleted_[i].policy == Propagation::kOrphan) visit(i, &DeletionPlanner::orphan);
    for (const JsonValue* object : view_.changed_objects())
      if (is_terminating(*object)) block_owners(*object);
    std::for_each(deleted_.rbegin(), deleted_.rend(), [this](const Deleted& one) { finish(one); });
    return std::move(plan_);
  }

 private:
  struct Deleted {
    std::string stream, owner;
    Propagation policy;
  };

  /// Why a deleted owner must leave a dependent to another of its owners.
  enum class Claim : std::uint8_t {
    kNone,
    kSameCascade,  ///< The other orphans it, or deletes it as another requester.
    kOutlives,     ///< The other is live, or was marked by a later request.
  };

  const JsonValue& object_of(const std::string& stream) { return *view_.find(stream).value; }
  static std::string uid_of(const JsonValue& object) {
    return std::string(object.text_at({"metadata", "uid"}));
  }

  /// Orphaning is final: otherwise a second DELETE would delete whatever it had not reached yet.
  Propagation requested_policy() {
    const JsonValue& object = object_of(request_.stream);
    const Propagation stored = stored_propagation(object);
    const bool is_final = stored == Propagation::kOrphan && is_terminating(object);
    return is_final || request_.propagation == Propagation::kDefault ? stored
                                                                     : request_.propagation;
  }

  void add(Deleted one) {
    policies_[uid_of(object_of(one.stream))] = one.policy;
    planned_.insert(one.stream);
    deleted_.push_back(std::move(one));
  }

  void visit(std::size_t place, void (DeletionPlanner::*act)(const Deleted&, const std::string&)) {
    const Deleted owner = deleted_[place];  // the list grows
    for (const std::string& dependent : view_.owned_by(uid_of(object_of(owner.stream))))
      if (!planned_.contains(dependent)) (this->*act)(owner, dependent);
  }

  void cascade(const Deleted& owner, const std::string& stream) {
    const JsonValue& object = object_of(stream);
    for (const JsonValue& reference : metadata_list(object, "ownerReferences"))
      if (claim_of(object, reference, owner) != Claim::kNone) return;
    if (!request_.allows(object, nullptr)) return hold_owners(object);
    const Propagation own = stored_propagation(object);
    add({stream, owner.stream, own == Propagation::kDefault ? owner.policy : own});
  }

  /// An owner that was marked earlier goes too: it would become the last, and delete the orphan.
  void orphan(const Deleted& owner, const std::string& stream) {
    const JsonValue& object = object_of(stream);
    JsonValue::Array references = metadata_list(object, "ownerReferences");
    std::erase_if(references, [&](const JsonValue& reference) {
      return claim_of(object, reference, owner) != Claim::kOutlives;
    });
    JsonValue after = object;
    set_metadata_list(after, "ownerReferences", std::move(references));
    if (!request_.allows(object, &after)) return hold_owners(object);
    planned_.insert(stream);
    plan_.steps.push_back({stream, std::move(after), owner.stream});
  }

  Claim claim_of(const JsonValue& object, const JsonValue& reference, const Deleted& owner) {
    if (const auto found = policies_.find(reference.text_at({"uid"})); found != policies_.end())
      return found->second == Propagation::kOrphan ? Claim::kSameCascade : Claim::kNone;
    const JsonValue* const other = find_owner(view_, object, reference);
    if (other == nullptr) return Claim::kNone;
    if (!is_terminating(*other)) return Claim::kOutlives;
    const JsonValue& root = object_of(request_.stream);
    if (!is_terminating(root)) return Claim::kNone;  // it is marked now, so last
    const DeletionRequester ours = request_.marked_by(root), theirs = request_.marked_by(*other);
    const bool is_root = owner.stream == request_.stream;  // any other is marked now
    const bool is_later = is_root && theirs.position > ours.position;
    // Within one cascade, the order of the marks depends on the batch size.
    const bool same_cascade = (!is_root || ours.cascaded || theirs.cascaded) &&
                              ours.actor == theirs.actor && ours.request_id == theirs.request_id;
    if (!same_cascade) return is_later ? Claim::kOutlives : Claim::kNone;
    const bool orphans = stored_propagation(*other) == Propagation::kOrphan;
    return orphans || (is_later && theirs.actor != request_.actor) ? Claim::kSameCascade
                                                                   : Claim::kNone;
  }

  void hold_owners(const JsonValue& object) {
    plan_.refused = true;
    for (std::string& owner : owners_of(object)) held_.insert(std::move(owner));
  }

  void block_owners(const JsonValue& object) {
    for (const JsonValue& reference : metadata_list(object, "ownerReferences")) {
      const JsonValue* const blocks = reference.find({"blockOwnerDeletion"});
      if (blocks == nullptr || *blocks != JsonValue(false))
        blocked_.emplace(reference.text_at({"uid"}));
    }
  }

  void finish(const Deleted& one) {
    const JsonValue& object = object_of(one.stream);
    const std::string uid = uid_of(object);
    const bool waits = !request_.all_loaded || held_.contains(uid) ||
                       (one.policy == Propagation::kForeground &&
                        (blocked_.contains(uid) || request_.is_blocked(uid)));
    plan_.unfinished |= waits;
    JsonValue::Array finalizers;
    if (!request_.ignore_finalizers || one.stream != request_.stream)
      finalizers = metadata_list(object, "finalizers");
    const auto set = [&](const JsonValue& name, Propagation policy) {
      if (!waits || one.policy != policy)
        std::erase(finalizers, name);
      else if (std::ranges::find(finalizers, name) == finalizers.end())
        finalizers.push_back(name);
    };
    set(kOrphanFinalizer, Propagation::kOrphan);
    set(kForegroundFinalizer, Propagation::kForeground);
    if (!waits && finalizers.empty()) return plan_.steps.push_back({one.stream, {}, one.owner});
    JsonValue marked = object;
    if (!is_terminating(object))
      marked["metadata"]["deletionTimestamp"] = seconds_text(request_.now);
    set_metadata_list(marked, "finalizers", std::move(finalizers));
    block_owners(object);
    plan_.steps.push_back({one.stream, std::move(marked), one.owner});
  }

  ObjectView& view_;
  const DeletionRequest& request_;
  DeletionPlan plan_;
  std::vector<Deleted> deleted_;                              // owners first
  std::map<std::string, Propagation, std::less<>> policies_;  // of those, by uid
  std::set<std::string> planned_;                             // streams: deleted or orphaned
  std::set<std::string> held_;                                // uids: a rule keeps a dependent
  std::set<std::string> blocked_;                             // uids: a dependent is terminating
};

}  // namespace

Propagation stored_propagation(const JsonValue& object) {
  const JsonValue::Array names = metadata_list(object, "finalizers");
  const auto has = [&](const JsonValue& name) { return std::ranges::count(names, name) > 0; };
  if (has(kOrphanFinalizer)) return Propagation::kOrphan;
  return has(kForegroundFinalizer) ? Propagation::kForeground : Propagation::kDefault;
}

DeletionPlan plan_deletion(ObjectView& view, const DeletionRequest& request) {
  return DeletionPlanner(view, request).run();
}

bool only_removes_finalizers(const JsonValue& before, const JsonValue& after) {
  const auto count = [](const JsonValue& object) {
    const JsonValue* const names = object.find({"metadata", "finalizers"});
    return names == nullptr ? 0 : names->array()->size();
  };
  if (count(after) >= count(before)) return false;
  JsonValue same = after;
  same["metadata"]["finalizers"] = *before.find({"metadata", "finalizers"});
  return same == before;
}

}  // namespace writ
