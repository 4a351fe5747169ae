#include "service/resources/prepare.h"

#include <algorithm>
#include <limits>

#include "events/sha256.h"
#include "projections/resources/history.h"
#include "projections/resources/life_index.h"
#include "projections/resources/lookup.h"
#include "projections/resources/table.h"
#include "schema/json/json_patch.h"
#include "schema/json/merge_patch.h"
#include "schema/text/quote.h"
#include "service/resources/capacity.h"
#include "service/resources/changed_paths.h"
#include "service/resources/conditions.h"
#include "service/resources/deletion.h"
#include "service/resources/index_cost.h"
#include "service/resources/object.h"
#include "service/resources/object_view.h"
#include "service/resources/owners.h"

namespace writ {
namespace {

using Verb = ResourceOperation::Verb;
using Part = ResourceOperation::Part;

constexpr std::size_t kMostBytes = 1 << 20;    // of an object's text
constexpr std::size_t kMostTold = 8 << 20;     // of those that one commit changes
constexpr std::size_t kGeneratedLetters = 10;  // 50 bits

/// Bytes that look random, but are the same for the same write and use.
Digest digest_of(const ResourceWrite& write, std::size_t operation, std::string_view use) {
  return sha256(write.seed + "/" + std::to_string(operation) + "/", use);
}

std::string made_uid(const ResourceWrite& write, std::size_t operation) {
  // Includes the time, because the key of an erased write may be used again.
  const std::string use = "uid/" + std::to_string(write.now.time_since_epoch().count());
  std::string digits = hex(digest_of(write, operation, use)).substr(0, 32);
  digits[12] = '4';
  digits[16] = "89ab"[digits[16] % 4];
  for (const std::size_t place : {20, 16, 12, 8}) digits.insert(place, 1, '-');
  return digits;
}

/// The name that a create asks for or leaves to the server.
std::string name_of(const ResourceWrite& write, std::size_t operation) {
  const ResourceOperation& what = write.operations[operation];
  if (!what.name.empty() || what.verb != Verb::kCreate) return what.name;
  if (const auto given = what.body.text_at({"metadata", "name"}); !given.empty())
    return std::string(given);
  std::string name(what.body.text_at({"metadata", "generateName"}));
  if (name.empty()) name = what.type->singular + "-";
  constexpr std::string_view kLetters = "bcdfghjklmnpqrstvwxz2456789bcdfg";  // no words
  const Digest digest = digest_of(write, operation, "name");
  for (std::size_t i = 0; i < kGeneratedLetters; ++i) name += kLetters[digest[i] % 32];
  return name;
}

class Preparation {
 public:
  Preparation(const ResourceWrite& write, const Definitions& definitions, Reader& reader,
              WriteBatching& batching, const ReserveMemory& reserve)
      : write_(write),
        reader_(reader),
        batching_(batching),
        reserve_(reserve),
        view_(write.instance, definitions, reader, prepared_.reads) {}

  PreparedWrite run() {
    bool all_at_hand = true;
    try {
      load_owned();
    } catch (const NotAtHand&) {
      all_at_hand = false;
    }
    for (std::size_t i = 0; i < write_.operations.size(); ++i) {
      const ResourceOperation& operation = write_.operations[i];
      prepared_.results.push_back({operation.about(), {}, {}, {}, false, operation.unknown});
      prepared_.events_of.emplace_back();
      try {
        run(operation, i);
      } catch (const NotAtHand&) {
        all_at_hand = false;
      } catch (ResourceError& e) {
        if (!all_at_hand) continue;
        if (write_.operations.size() > 1) name_operation(e, i);
        prepared_.refusal = std::move(e);
        break;
      }
    }
    if (all_at_hand && !prepared_.refusal) fit();
    return std::move(prepared_);
  }

 private:
  static void name_operation(ResourceError& error, std::size_t place) {
    const std::string name = "operations[" + std::to_string(place) + "]";
    for (SchemaFault& fault : error.causes)
      fault.path = fault.path.empty() ? name : name + "." + fault.path;
  }

  /// Loads the objects owned by those that this write may delete, in one query.
  void load_owned() {
    std::vector<std::string> uids;
    bool all_at_hand = true;
    for (const ResourceOperation& operation : write_.operations) {
      if (operation.verb == Verb::kCreate) continue;
      try {
        const auto& object = view_.find(resource_stream(write_.instance, operation.about())).value;
        if (object && (operation.verb == Verb::kDelete || is_terminating(*object)))
          uids.emplace_back(object->text_at({"metadata", "uid"}));
      } catch (const NotAtHand&) {
        all_at_hand = false;
      }
    }
    if (!all_at_hand) throw NotAtHand();
    if (uids.empty()) return;
    OwnedResources owned = write_.dependents.value_or(OwnedResources{{}, false});
    if (!write_.dependents && !batching_.defer_cascade) {
      owned = find_owned(reader_, write_.instance, uids);
      prepared_.reads.owned = {write_.instance, uids, owned};
      batching_.loaded_dependents = !owned.keys.empty();
    }
    all_owned_are_known_ = owned.all;
    deletable_ = view_.load(owned.keys);
    deletable_.insert(deletable_.end(), uids.begin(), uids.end());
  }

  /// See DeletionRequest. One query answers for all objects that this write may delete.
  bool is_blocked(const std::string& uid) {
    if (deletable_.empty()) return false;
    if (prepared_.reads.foreground.uids.empty()) {
      std::vector<std::string> namespaces;
      for (const ResourceOperation& one : write_.operations) namespaces.push_back(one.name_space);
      blocked_ = find_blocked(reader_, write_.instance, namespaces, deletable_);
      prepared_.reads.foreground = {deletable_, blocked_.as_of};
    }
    return blocked_.uids.contains(uid);
  }

  void run(const ResourceOperation& operation, std::size_t place) {
    check_names(operation);
    if (operation.type->retired && operation.verb != Verb::kDelete) refuse_retired(operation);
    view_.check_definition(*operation.type);
    const std::string stream = resource_stream(write_.instance, operation.about());
    if (operation.verb == Verb::kCreate) return create(operation, place, stream);
    ObjectView::Object& object = view_.find(stream);
    if (!object.value) throw ResourceError::not_found(operation.about());
    ResourceResult& result = prepared_.results[place];
    result.uid = object.value->text_at({"metadata", "uid"});
    const bool is_new = std::ranges::any_of(prepared_.results, [&](const ResourceResult& other) {
      return other.created && other.uid == result.uid;
    });
    if (!is_new) result.position = object.position;
    if (operation.verb == Verb::kDelete) return remove(operation, place, stream, object);
    change(operation, place, stream, object);
  }

  [[noreturn]] static void refuse_retired(const ResourceOperation& operation) {
    throw ResourceError(405, "MethodNotAllowed", "TypeRetired",
                        operation.type->type.id() +
                            " is declared no more; what is left can be read, and an administrator "
                            "can delete it");
  }

  void create(const ResourceOperation& operation, std::size_t place, const std::string& stream) {
    if (view_.find(stream).value) throw ResourceError::already_exists(operation.about());
    const std::string uid = made_uid(write_, place);
    JsonValue object = new_object(operation, uid, write_.now);
    set_owners(operation, view_, object);
    normalise(operation, place, object, nullptr, unknown_metadata(operation.body));
    check_rules(operation, nullptr, &object);
    check_owners(operation, view_, object);
    prepared_.results[place].uid = uid;
    prepared_.results[place].created = true;
    record({*operation.type, stream, place}, kResourceCreated, std::move(object));
  }

  void remove(const ResourceOperation& operation, std::size_t place, const std::string& stream,
              const ObjectView::Object& object) {
    check_preconditions(operation, object, operation.uid, operation.resource_version);
    note_unknown(operation, place, {});
    // An object that is already being deleted is only finished, unless its policy is to change.
    if (!is_terminating(*object.value) || changes_policy(operation, *object.value))
      check_rules(operation, &*object.value, nullptr);
    end(operation, place, stream);
  }

  static bool changes_policy(const ResourceOperation& operation, const JsonValue& object) {
    const Propagation stored = stored_propagation(object);
    return operation.propagation != Propagation::kDefault &&
           operation.propagation !=
               (stored == Propagation::kDefault ? Propagation::kBackground : stored);
  }

  static bool names_version(const ResourceOperation& operation) {
    return !operation.resource_version.empty() ||
           !operation.body.text_at({"metadata", "resourceVersion"}).empty();
  }

  void change(const ResourceOperation& operation, std::size_t place, const std::string& stream,
              const ObjectView::Object& object) {
    const JsonValue& before = *object.value;
    JsonValue after = wanted(operation, object);
    if (operation.verb == Verb::kReplace && sizes_.contains(stream) && names_version(operation))
      throw ResourceError::version_conflict(
          operation.about(),
          "an earlier operation of this commit has changed it, and a replacement would undo that; "
          "put the replacement first");
    std::vector<std::string> unknown = unknown_metadata(after);
    after = changed_object(operation, before, std::move(after));
    const bool is_free = only_removes_finalizers(before, after);
    normalise(operation, place, after, &before, std::move(unknown));
    set_generation(after, before);
    check_rules(operation, &before, &after);
    if (after == before) return leave(place, stream, before);
    const bool ends = is_terminating(after) && !has_finalizers(after);
    record({*operation.type, stream, place}, kResourceUpdated, std::move(after), is_free);
    if (ends) end(operation, place, stream);
  }

  /// Deletes an object and what it owns, unless finalizers or other owners prevent that.
  void end(const ResourceOperation& operation, std::size_t place, const std::string& stream) {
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
    if (!after) return record_removal(target);
    if (!is_terminating(before)) return record_mark(target, *std::move(after));
    // Rules may allow this caller more than those before, so the worker must act for it, too.
    if (is_request && (*after != before || (!all_owned_are_known_ && !has_requested(target)))) {
      target.detail[kRepeatedDetail] = "true";
      return record_mark(target, *std::move(after));
    }
    if (*after == before) return leave(place, stream, before);
    record(target, kResourceUpdated, *std::move(after), true);
  }

  /// Deletes other objects to make room for the write.
  void fit() {
    std::map<std::string, ChangedSize> changed;
    for (const auto& [stream, size] : sizes_)
      changed[stream] = {view_.changed_type(stream),
                         static_cast<std::int64_t>(size.bytes - size.free), size.status_before,
                         size.status};
    try {
      const auto evicted = make_room(write_, changed, view_, reader_, prepared_.reads, batching_);
      const std::size_t own_cost = prepared_.index_cost;
      for (const std::string& stream : evicted) {
        const Target target{*view_.type_of(*view_.find(stream).value), stream, {}, cause(stream)};
        add(target, kResourceEvicted, kNoObject, nullptr);
        check_eviction_cost(evicted.size(), prepared_.index_cost - own_cost);
        view_.set(stream, &target.type, std::nullopt);
      }
    } catch (const NotAtHand&) {  // it is prepared again
    } catch (ResourceError& e) {
      prepared_.refusal = std::move(e);
    }
  }

  /// TYPE/NAMESPACE/NAME, as people name an object.
  std::string name_in_instance(const std::string& stream) const {
    return stream.substr(kResourceStreamPrefix.size() + write_.instance.size() + 1);
  }

  /// What the evicted object makes room for.
  std::map<std::string, std::string> cause(const std::string& evicted) const {
    return {{kMadeRoomFor, visible_name(name_in_instance(evicted),
                                        name_in_instance(prepared_.events.front().stream.value))}};
  }

  /// Whether the rules allow deleting or orphaning a dependent. A caller who only removes a
  /// finalizer has not requested the deletion; the worker continues it for the one who has.
  bool may_cascade(const ResourceOperation& operation, std::size_t place, const JsonValue& before,
                   const JsonValue* after) {
    const KnownDefinition* const type = view_.type_of(before);
    if (type == nullptr || operation.verb != Verb::kDelete) return false;
    view_.check_definition(*type);
    ResourceChange change = change_of(operation, &before, after);
    if (after != nullptr) change.part = ResourceChange::Part::kMetadata;
    const auto refusal = type->validate ? type->validate(change, view_) : std::nullopt;
    std::string& warning = prepared_.results[place].warning;
    if (refusal && warning.empty()) {
      // The worker tells the server's log. A caller is only known to read the owner's namespace.
      const bool may_read = write_.continues_deletions ||
                            before.text_at({"metadata", "namespace"}) == operation.name_space;
      warning = "the deletion of " + operation.name + " is blocked: a rule rejects " +
                (after == nullptr ? "deleting " : "orphaning ") +
                (may_read ? name_in_instance(stream_of(before)) + ": " +
                                quote_start(refusal->message, 256)
                          : "a dependent, which the server's log names");
    }
    return !refusal;
  }

  std::string stream_of(const JsonValue& object) const {
    return resource_stream(write_.instance, {view_.type_of(object)->type,
                                             std::string(object.text_at({"metadata", "namespace"})),
                                             std::string(object.text_at({"metadata", "name"}))});
  }

  /// See DeletionRequest.
  DeletionRequester marked_by(const JsonValue& object) {
    const std::string stream = stream_of(object);
    if (const auto known = marks_.find(stream); known != marks_.end()) return known->second;
    const auto all = find_requesters(reader_, stream.substr(kResourceStreamPrefix.size()));
    return marks_[stream] = all.empty() ? DeletionRequester() : all.front();
  }

  std::string version_of(const ObjectView::Object& object) const {
    return std::to_string(write_.past + object.position.value);
  }

  void check_preconditions(const ResourceOperation& operation, const ObjectView::Object& object,
                           std::string_view uid, std::string_view version) const {
    const std::string_view is = object.value->text_at({"metadata", "uid"});
    if (!uid.empty() && uid != is)
      throw ResourceError::incarnation_changed(operation.about(), std::string(is));
    const std::string now = version_of(object);
    if (!version.empty() && version != now)
      throw ResourceError::version_conflict(
          operation.about(), "its resourceVersion is " + now + ", not " + std::string(version));
  }

  /// The object as the caller wants it, after its conditions were checked.
  JsonValue wanted(const ResourceOperation& operation, const ObjectView::Object& object) const {
    const JsonValue& body = operation.body;
    if (operation.verb != Verb::kJsonPatch) {
      // The uid and resourceVersion in the body are conditions, too.
      const std::string uid = optional_text(body, "metadata", "uid");
      const std::string version = optional_text(body, "metadata", "resourceVersion");
      check_preconditions(operation, object, uid, version);
      // In a commit it is required for every object, except those that the commit itself creates.
      if (operation.verb == Verb::kReplace && operation.part != Part::kWhole && version.empty())
        throw ResourceError::invalid(operation.about(), "FieldValueRequired",
                                     "metadata.resourceVersion",
                                     "metadata.resourceVersion: is required for a replacement; "
                                     "send the one that you have read");
    }
    check_preconditions(operation, object, operation.uid, operation.resource_version);
    if (operation.verb == Verb::kReplace) return body;
    JsonValue patched = *object.value;
    const JsonValue version(version_of(object));
    patched["metadata"]["resourceVersion"] = version;
    if (operation.verb == Verb::kMergePatch) {
      apply_merge_patch(patched, body);
    } else {
      apply(operation, body, patched);
      const JsonValue* const now = patched.find({"metadata", "resourceVersion"});
      if (now == nullptr || *now != version)
        throw ResourceError::invalid(operation.about(), "FieldValueInvalid",
                                     "metadata.resourceVersion",
                                     "metadata.resourceVersion: cannot be written; `test` it");
    }
    return patched;
  }

  void apply(const ResourceOperation& operation, const JsonValue& body, JsonValue& patched) const {
    const auto patch = read_json_patch(body);
    if (const auto* fault = std::get_if<JsonFault>(&patch))
      throw ResourceError::bad_request("the JSON patch is malformed" +
                                       (fault->pointer.empty() ? "" : " at " + fault->pointer) +
                                       ": " + fault->message);
    // Some extra room, because normalising may make the object smaller.
    const auto failure =
        apply_json_patch(patched, std::get<JsonPatch>(patch), 2 * kMostBytes, reserve_);
    if (!failure) return;
    const std::string message =
        "step " + std::to_string(failure->step + 1) + " of the patch: " + failure->message;
    switch (failure->kind) {
      case PatchFailure::Kind::kTestFailed:
        throw ResourceError::invalid(operation.about(), "TEST_OPERATION_FAILED", "", message);
      case PatchFailure::Kind::kCannotApply:
        throw ResourceError::invalid(operation.about(), "PatchCannotBeApplied", "", message);
      case PatchFailure::Kind::kTooLarge:
        throw ResourceError::too_large(message);
    }
  }

  void note_unknown(const ResourceOperation& operation, std::size_t place,
                    const std::vector<std::string>& more) {
    std::vector<std::string>& unknown = prepared_.results[place].unknown;
    unknown.insert(unknown.end(), more.begin(), more.end());
    if (!operation.strict || unknown.empty()) return;
    std::string fields;
    for (const std::string& field : unknown) fields += (fields.empty() ? "" : ", ") + field;
    throw ResourceError::bad_request("unknown fields: " + fields);
  }

  /// `unknown`: the fields that were dropped before.
  void normalise(const ResourceOperation& operation, std::size_t place, JsonValue& object,
                 const JsonValue* before, std::vector<std::string> unknown) {
    Schema::Outcome outcome = operation.type->schema.normalise(object, before, reserve_);
    unknown.insert(unknown.end(), outcome.unknown.begin(), outcome.unknown.end());
    note_unknown(operation, place, unknown);
    if (!outcome.faults.empty())
      throw ResourceError::invalid(operation.about(), std::move(outcome.faults));
    check_conditions(operation, before, object);
    sort_lists(operation.type->sorted, &object);
  }

  ResourceChange change_of(const ResourceOperation& operation, const JsonValue* before,
                           const JsonValue* after) const {
    using Change = ResourceChange;
    Change change{
        Change::Operation::kUpdate, Change::Part::kAll, before, after, write_.actor, write_.now};
    if (before == nullptr) change.operation = Change::Operation::kCreate;
    if (after == nullptr) change.operation = Change::Operation::kDelete;
    if (operation.part == Part::kStatus) change.part = Change::Part::kStatus;
    if (operation.part == Part::kMetadata) change.part = Change::Part::kMetadata;
    return change;
  }

  void check_rules(const ResourceOperation& operation, const JsonValue* before,
                   const JsonValue* after) {
    if (!operation.type->validate) return;
    if (const auto refusal = operation.type->validate(change_of(operation, before, after), view_))
      throw ResourceError::invalid(operation.about(), refusal->reason, refusal->path,
                                   refusal->message);
  }

  /// An object that an event is about.
  struct Target {
    const KnownDefinition& type;
    const std::string& stream;
    std::optional<std::size_t> place;  ///< Of the operation that asked for it.
    std::map<std::string, std::string> detail = {};
  };

  /// The object's index entries, written with its event. Null: the object is gone.
  void set_entries(const Target& target, const JsonValue* object, NewEvent& event) {
    const auto& before = view_.find(target.stream).value;
    const bool with_life = (object != nullptr && has_life_entries(*object)) ||
                           (before ? has_life_entries(*before) : view_.was_there(target.stream));
    try {
      prepared_.index_cost +=
          set_index_entries(target.type, before ? &*before : nullptr, object, with_life, event);
    } catch (const NotIndexable& e) {
      throw ResourceError::invalid(about(target), "FieldValueInvalid", "", e.what());
    }
    if (event.type != kResourceEvicted && is_divisible())
      check_commit_cost(prepared_.index_cost, told_bytes_);
  }

  /// Whether the client or the server can split this write. If not, it may cost anything, so that
  /// every stored object can be updated and deleted.
  bool is_divisible() const {
    if (write_.operations.size() > 1) return true;
    if (write_.dependents) return write_.dependents->keys.size() > 1;
    return batching_.loaded_dependents && !batching_.defer_cascade;
  }

  ResourceName about(const Target& target) const {
    return target.place ? write_.operations[*target.place].about()
                        : ResourceName{target.type.type, "", ""};
  }

  /// Records an operation's result. A small patch may change a large object, a hundred times over,
  /// and others wait while all of that is written.
  void tell(std::size_t place, std::string text) {
    told_bytes_ += text.size();
    if (told_bytes_ > kMostTold)
      throw ResourceError::too_large(
          "the objects of one commit may have 8 MiB together, each as often as it is changed; make "
          "several commits");
    prepared_.results[place].text = std::move(text);
  }

  /// Finishes the object. An earlier operation may have changed it already.
  void leave(std::size_t place, const std::string& stream, const JsonValue& object) {
    tell(place, json_text(object));
    for (std::size_t i = 0; i < prepared_.events.size(); ++i)
      if (prepared_.events[i].stream.value == stream) prepared_.events_of[place] = i;
  }

  /// Only a write that makes an object larger can exceed the limit. `is_free`: it may grow, because
  /// it is a step of a deletion, which nothing may block.
  void record(const Target& target, std::string_view type, JsonValue object, bool is_free = false) {
    std::string text = json_text(object);
    const auto most =
        write_.limits ? static_cast<std::size_t>(write_.limits->object_bytes) : kMostBytes;
    Size& size = size_of(target.stream);
    const std::size_t grows = text.size() - std::min(size.bytes, text.size());
    if (text.size() > most && grows > 0 && !is_free)
      throw ResourceError::too_large("the object would have " + std::to_string(text.size()) +
                                     " bytes; the limit is " + std::to_string(most));
    const std::size_t beside_status = size.beside_status();
    size.bytes = text.size();
    size.status = counted_status(object);
    const bool is_status = target.place && write_.operations[*target.place].part == Part::kStatus;
    if (is_free) size.free += grows;
    // Beside its status, a status write only adds the defaults of a newer schema.
    if (is_status) size.free += std::max(size.beside_status(), beside_status) - beside_status;
    if (target.place) tell(*target.place, text);
    add(target, type, std::move(text), &object);
    view_.set(target.stream, &target.type, std::move(object));
  }

  void record_mark(Target target, JsonValue marked) {
    if (target.type.retired) target.detail[kTypeRetiredDetail] = "true";
    constexpr std::int64_t kAfterLog = std::numeric_limits<std::int64_t>::max() / 2;
    if (!target.detail.contains(kRepeatedDetail))
      marks_[target.stream] = {write_.actor, "", "", {kAfterLog + std::ssize(prepared_.events)}};
    record(target, kResourceDeletionRequested, std::move(marked), true);
  }

  /// Whether the log has this caller's request to delete a terminating object.
  bool has_requested(const Target& target) {
    return std::ranges::any_of(
        find_requesters(reader_, target.stream.substr(kResourceStreamPrefix.size())),
        [&](const DeletionRequester& by) {
          return by.actor == write_.actor && by.type_retired == target.type.retired;
        });
  }

  /// `root` is the stream of the object whose deletion has led to this step.
  void record_dependent(const std::string& root, DeletionPlan::Step& step) {
    Target target{*view_.type_of(*view_.find(step.stream).value), step.stream, {}};
    const std::string owner = name_in_instance(step.owner), cause = name_in_instance(root);
    if (step.after && !is_terminating(*step.after)) {
      target.detail["orphaned_by"] = owner;
      return record(target, kResourceUpdated, *std::move(step.after), true);
    }
    // Its readers know its own owner, but may not see a cluster-scoped one further up.
    target.detail["deleted_with"] =
        visible_name(name_in_instance(step.stream), cause) == cause ? cause : owner;
    if (step.after) return record_mark(target, *std::move(step.after));
    record_removal(target);
  }

  /// If a change ends the object, the caller gets its last state.
  void record_removal(const Target& target) {
    Size& size = size_of(target.stream);
    size = {.status_before = size.status_before};
    add(target, kResourceRemoved, kNoObject, nullptr);
    view_.set(target.stream, &target.type, std::nullopt);
  }

  void add(const Target& target, std::string_view type, std::string payload,
           const JsonValue* object) {
    NewEvent event{{target.stream}, std::string(type), std::move(payload), target.detail, {}};
    event.changed_paths =
        next_changed_paths(prepared_, target.stream, view_.find(target.stream), object);
    if (target.place) event.detail.merge(std::map(write_.operations[*target.place].detail));
    set_entries(target, object, event);
    if (target.place) prepared_.events_of[*target.place] = prepared_.events.size();
    prepared_.events.push_back(std::move(event));
  }

  /// The size of an object that this write has changed.
  struct Size {
    std::size_t bytes = 0;
    std::size_t free = 0;  ///< Of them, what no limit counts.
    std::int64_t status_before = 0, status = 0;

    std::size_t beside_status() const { return bytes - static_cast<std::size_t>(status); }
  };

  std::int64_t counted_status(const JsonValue& object) const {
    return write_.limits && write_.limits->has_any() ? status_bytes(object) : 0;
  }

  Size& size_of(const std::string& stream) {
    if (const auto known = sizes_.find(stream); known != sizes_.end()) return known->second;
    const ObjectView::Object& before = view_.find(stream);
    const std::int64_t status = before.value ? counted_status(*before.value) : 0;
    return sizes_[stream] = {before.bytes_before, 0, status, status};
  }

  const ResourceWrite& write_;
  Reader& reader_;
  WriteBatching& batching_;
  const ReserveMemory& reserve_;
  PreparedWrite prepared_;
  std::map<std::string, Size> sizes_;               // by stream
  std::map<std::string, DeletionRequester> marks_;  // by stream
  std::size_t told_bytes_ = 0;
  ObjectView view_;  // after what it notes its reads in
  bool all_owned_are_known_ = true;
  std::vector<std::string> deletable_;  // uids
  BlockedOwners blocked_;
};

}  // namespace

void ResourceReads::note_type(const std::string& type, Position position) {
  Position& first = types.emplace(type, position).first->second;
  first = std::min(first, position);
}

bool ResourceReads::are_true(Reader& reader) const {
  for (const auto& [stream, position] : streams) {
    const Latest latest = reader.latest({stream});
    if ((latest ? latest->position : Position{0}) != position) return false;
  }
  if (!owned.by.empty()) {
    const OwnedResources now = find_owned(reader, owned.instance, owned.by);
    if (now.all != owned.found.all || (now.all && now != owned.found)) return false;
  }
  if (!foreground.uids.empty() && was_marked_since(reader, foreground.uids, foreground.as_of))
    return false;
  return std::ranges::all_of(types,
                             [&](const auto& type) {
                               return position_of_type(reader, type.first) == type.second;
                             }) &&
         find_referenced(reader, evicted.instance, evicted.referring, evicted.uids).empty();
}

PreparedWrite prepare(const ResourceWrite& write, const Definitions& definitions, Reader& reader,
                      WriteBatching& batching, const ReserveMemory& reserve) {
  return Preparation(write, definitions, reader, batching, reserve).run();
}

std::vector<ResourceName> names_of(const ResourceWrite& write) {
  std::vector<ResourceName> names;
  for (std::size_t i = 0; i < write.operations.size(); ++i) {
    const ResourceOperation& operation = write.operations[i];
    names.push_back({operation.type->type, operation.name_space, name_of(write, i)});
  }
  return names;
}

std::vector<std::string> streams_of(const ResourceWrite& write) {
  std::vector<std::string> streams;
  for (const ResourceOperation& operation : write.operations)
    streams.push_back(operation.type->stream());
  for (const ResourceName& name : names_of(write))
    streams.push_back(resource_stream(write.instance, name));
  std::ranges::sort(streams);
  streams.erase(std::unique(streams.begin(), streams.end()), streams.end());
  return streams;
}

}  // namespace writ
