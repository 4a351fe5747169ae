#include "service/resources/write/cascade.h"

#include <algorithm>
#include <limits>
#include <set>

#include "projections/resources/history.h"
#include "projections/resources/life_index.h"
#include "projections/resources/table.h"
#include "schema/resources/definition/declaration.h"
#include "schema/text/quote.h"
#include "service/resources/defaults.h"
#include "service/resources/write/object.h"
#include "service/resources/write/validation.h"

namespace writ {
namespace {

bool has_delete_rules(const KnownDefinition& type) {
  if (!type.validate || needs_code(type.declaration)) return type.validate != nullptr;
  for (const char* const on : {"/rules/on", "/rules/true"})  // YAML reads `on` as true
    for (const JsonValue* operation : values_at(type.declaration, on))
      if (*operation == JsonValue("delete")) return true;
  return false;
}

}  // namespace

void Cascade::load_owned() {
  std::vector<std::string> uids;
  for (const ResourceOperation& operation : write_.operations) {
    if (operation.verb == Verb::kCreate) continue;
    const auto& object = view_.find(resource_stream(write_.instance, operation.about())).value;
    if (object && (operation.verb == Verb::kDelete || is_terminating(*object)))
      uids.emplace_back(object->text_at({"metadata", "uid"}));
  }
  if (uids.empty()) return;
  OwnedResources owned = write_.dependents.value_or(OwnedResources{{}, false});
  if (!write_.dependents && !batching_.defer_cascade) {
    owned = find_owned(reader_, write_.instance, uids);
    prepared_.reads.owned.push_back({write_.instance, uids, owned});
    batching_.loaded_dependents = !owned.keys.empty();
  }
  all_owned_are_known_ = owned.all;
  deletable_ = view_.load(owned.keys);
  deletable_.insert(deletable_.end(), uids.begin(), uids.end());
}

void Cascade::end(const ResourceOperation& operation, std::size_t place,
                  const std::string& stream) {
  const bool is_request = operation.verb == Verb::kDelete && !write_.continues_deletions;
  DeletionPlan plan = plan_deletion(
      view_, {stream, operation.propagation, write_.now, all_owned_are_known_,
              // Nobody is left who could remove the finalizers of a retired type.
              is_request && operation.type->retired,
              [&](const JsonValue& before, const JsonValue* after) {
                return may_cascade(operation, place, before, after);
              },
              [&](const std::string& uid) { return is_blocked(uid); },
              [&](const JsonValue& object) { return marked_by(object); }, write_.actor});
  prepared_.unfinished |= plan.unfinished;
  prepared_.dependent_refused |= plan.refused;
  std::optional<JsonValue> after = std::move(plan.steps.back().after);
  plan.steps.pop_back();
  for (DeletionPlan::Step& step : plan.steps) record_dependent(stream, step);
  Target target{*operation.type, stream, place};
  const JsonValue& before = *view_.find(stream).value;
  if (!after) return events_.record_removal(target);
  if (!is_terminating(before)) return record_mark(target, *std::move(after));
  // Rules may allow this caller more than those before, so the worker must act for it, too.
  if (is_request && (*after != before || (!all_owned_are_known_ && !has_requested(target)))) {
    target.detail[kRepeatedDetail] = "true";
    return record_mark(target, *std::move(after));
  }
  if (*after == before) return events_.leave(place, stream, before);
  events_.record(target, kResourceUpdated, *std::move(after), true);
}

void Cascade::check_adoption(const ResourceOperation& operation, const JsonValue& before,
                             const JsonValue& after) {
  require_deletable(operation, before);
  if (owners_of(after).empty()) return;
  view_.require_all_types();
  const bool has_rules = std::ranges::any_of(view_.definitions().all(), has_delete_rules);
  const bool may_end =
      std::ranges::count(write_.operations, Verb::kDelete, &ResourceOperation::verb) > 0;
  if (!has_rules && !may_end) return;
  std::vector<std::string> uids = {std::string(before.text_at({"metadata", "uid"}))};
  const OwnedResources owned = find_owned(reader_, write_.instance, uids);
  prepared_.reads.owned.push_back({write_.instance, uids, owned});
  // A later operation may delete the new owner.
  all_owned_are_known_ &= owned.all;
  deletable_.push_back(uids.front());
  for (std::string& uid : view_.load(owned.keys)) deletable_.push_back(std::move(uid));
  if (!has_rules) return;
  if (!owned.all)
    throw ResourceError::invalid(
        operation.about(), "TooManyDependents", "metadata.ownerReferences",
        "metadata.ownerReferences: an adoption checks the delete rules of at most 100 dependents "
        "with 512 KiB; adopt the object before it owns more");
  std::set<std::string> seen;
  for (std::size_t i = 0; i < uids.size(); ++i)
    for (const std::string& stream : view_.owned_by(uids[i])) {
      if (!seen.insert(stream).second) continue;
      const JsonValue& dependent = *view_.find(stream).value;
      require_deletable(operation, dependent);
      uids.emplace_back(dependent.text_at({"metadata", "uid"}));
    }
}

void Cascade::require_deletable(const ResourceOperation& operation, const JsonValue& object) {
  const KnownDefinition* const type = view_.type_of(object);
  if (type == nullptr) return;  // no cascade deletes it either
  view_.check_definition(*type);
  const std::string stream = stream_of(object);
  const auto defaulted = events_.defaulted(*type, stream);
  if (const auto refusal = view_.validate(
          *type, change_of(write_, operation, defaulted ? &*defaulted : &object, nullptr)))
    throw ResourceError::invalid(
        operation.about(), "OwnerChangeForbidden", "metadata.ownerReferences",
        "metadata.ownerReferences: can only be changed by a caller who may delete " +
            name_in_instance(stream) + ": " + refusal->message);
}

/// See DeletionRequest. One query answers for all objects that this write may delete.
bool Cascade::is_blocked(const std::string& uid) {
  if (deletable_.empty()) return false;
  if (auto& read = prepared_.reads.foreground; read.uids.size() < deletable_.size()) {
    std::vector<std::string> namespaces;
    for (const ResourceOperation& one : write_.operations) namespaces.push_back(one.name_space);
    blocked_ = find_blocked(reader_, write_.instance, namespaces, deletable_);
    read = {deletable_, read.uids.empty() ? blocked_.as_of : read.as_of};
  }
  return blocked_.uids.contains(uid);
}

/// Whether the rules allow deleting or orphaning a dependent. A caller who only removes a
/// finalizer has not requested the deletion; the worker continues it for the one who has.
bool Cascade::may_cascade(const ResourceOperation& operation, std::size_t place,
                          const JsonValue& before, const JsonValue* after) {
  const KnownDefinition* const type = view_.type_of(before);
  if (type == nullptr || operation.verb != Verb::kDelete) return false;
  view_.check_definition(*type);
  const auto old_self = events_.defaulted(*type, stream_of(before));
  const auto self =
      old_self && after != nullptr ? with_new_defaults(*type, *after, {}, {}) : std::nullopt;
  ResourceChange change =
      change_of(write_, operation, old_self ? &*old_self : &before, self ? &*self : after);
  if (after != nullptr) change.part = ResourceChange::Part::kMetadata;
  const auto refusal = view_.validate(*type, change);
  std::string& warning = prepared_.results[place].warning;
  if (refusal && warning.empty()) {
    // The worker tells the server's log. A caller is only known to read the owner's namespace.
    const bool may_read = write_.continues_deletions ||
                          before.text_at({"metadata", "namespace"}) == operation.name_space;
    warning =
        "the deletion of " + operation.name + " is blocked: a rule rejects " +
        (after == nullptr ? "deleting " : "orphaning ") +
        (may_read ? name_in_instance(stream_of(before)) + ": " + quote_start(refusal->message, 256)
                  : "a dependent, which the server's log names");
  }
  return !refusal;
}

std::string Cascade::stream_of(const JsonValue& object) const {
  return resource_stream(write_.instance, {view_.type_of(object)->type,
                                           std::string(object.text_at({"metadata", "namespace"})),
                                           std::string(object.text_at({"metadata", "name"}))});
}

/// See DeletionRequest.
DeletionRequester Cascade::marked_by(const JsonValue& object) {
  const std::string stream = stream_of(object);
  if (const auto known = marks_.find(stream); known != marks_.end()) return known->second;
  const auto all = find_requesters(reader_, stream.substr(kResourceStreamPrefix.size()));
  return marks_[stream] = all.empty() ? DeletionRequester() : all.front();
}

/// Whether the log has this caller's request to delete a terminating object.
bool Cascade::has_requested(const Target& target) {
  return std::ranges::any_of(
      find_requesters(reader_, target.stream.substr(kResourceStreamPrefix.size())),
      [&](const DeletionRequester& by) {
        return by.actor == write_.actor && by.type_retired == target.type.retired;
      });
}

void Cascade::record_mark(Target target, JsonValue marked) {
  if (target.type.retired) target.detail[kTypeRetiredDetail] = "true";
  constexpr std::int64_t kAfterLog = std::numeric_limits<std::int64_t>::max() / 2;
  if (!target.detail.contains(kRepeatedDetail))
    marks_[target.stream] = {write_.actor, "", "", {kAfterLog + std::ssize(prepared_.events)}};
  events_.record(target, kResourceDeletionRequested, std::move(marked), true);
}

/// `root` is the stream of the object whose deletion has led to this step.
void Cascade::record_dependent(const std::string& root, DeletionPlan::Step& step) {
  Target target{*view_.type_of(*view_.find(step.stream).value), step.stream, {}};
  const std::string owner = name_in_instance(step.owner), cause = name_in_instance(root);
  if (step.after && !is_terminating(*step.after)) {
    target.detail["orphaned_by"] = owner;
    return events_.record(target, kResourceUpdated, *std::move(step.after), true);
  }
  // Its readers know its own owner, but may not see a cluster-scoped one further up.
  target.detail["deleted_with"] =
      visible_name(name_in_instance(step.stream), cause) == cause ? cause : owner;
  if (step.after) return record_mark(target, *std::move(step.after));
  events_.record_removal(target);
}

}  // namespace writ
