#include "service/resources/write/event_builder.h"

#include <algorithm>

#include "projections/resources/history.h"
#include "projections/resources/life_index.h"
#include "projections/resources/table.h"
#include "schema/resources/object_diff.h"
#include "service/resources/defaults.h"
#include "service/resources/write/index_cost.h"
#include "service/resources/write/object.h"

namespace writ {
namespace {

constexpr std::size_t kMaxCommitBytes = 8 << 20;  // of the objects that it changes

}  // namespace

void EventBuilder::record(const Target& target, std::string_view type, JsonValue object,
                          bool is_free) {
  if (record_defaults(target)) {  // a deletion's step starts from the stored object
    target.type.schema.fill_defaults(object, reserve_);
    sort_lists(target.type.sorted, &object);
  }
  std::string text = json_text(object);
  const auto most = static_cast<std::size_t>(write_.limits ? write_.limits->object_bytes
                                                           : ResourceLimits().object_bytes);
  Size& size = size_of(target.stream);
  const std::size_t grows = text.size() - std::min(size.bytes, text.size());
  if (text.size() > most && grows > 0 && !is_free)
    throw ResourceError::too_large("the object would have " + std::to_string(text.size()) +
                                   " bytes; the limit is " + std::to_string(most));
  const std::size_t beside_status = size.beside_status();
  size.bytes = text.size();
  size.status = counted_status(object);
  const bool is_status =
      target.place && write_.operations[*target.place].part == ResourceOperation::Part::kStatus;
  if (is_free) size.free += grows;
  // Beside its status, a status write only adds the defaults of a newer schema.
  if (is_status) size.free += std::max(size.beside_status(), beside_status) - beside_status;
  if (target.place) tell(*target.place, text);
  add(target, type, std::move(text), &object);
  view_.set(target.stream, &target.type, std::move(object));
}

/// If a change ends the object, the caller gets its last state.
std::optional<JsonValue> EventBuilder::defaulted(const KnownDefinition& type,
                                                 const std::string& stream) {
  const ObjectView::Object& stored = view_.find(stream);
  if (!stored.value || has_changed(stream)) return std::nullopt;
  return with_new_defaults(type, *stored.value, stored.position, reserve_);
}

/// Skips defaults that cannot be indexed, since they must not block a deletion or a correction.
bool EventBuilder::record_defaults(const Target& target) {
  std::optional<JsonValue> object = defaulted(target.type, target.stream);
  if (!object ||
      !fits_indexes(target.type, target.stream, *view_.find(target.stream).value, *object))
    return false;
  size_of(target.stream);  // which makes it a changed object
  record({target.type, target.stream, {}}, kResourceUpdated, *std::move(object), true);
  NewEvent& event = prepared_.events.back();
  event.actor = kDefaultsActor;
  event.reason =
      "defaults of the definition at position " + std::to_string(target.type.recorded.value);
  told_bytes_ += event.payload.size();
  return true;
}

void EventBuilder::record_removal(const Target& target) {
  Size& size = size_of(target.stream);
  size = {.status_before = size.status_before};
  add(target, kResourceRemoved, kNoObject, nullptr);
  view_.set(target.stream, &target.type, std::nullopt);
}

void EventBuilder::record_evictions(const std::vector<std::string>& streams) {
  const std::size_t own_cost = prepared_.index_cost;
  for (const std::string& stream : streams) {
    Target target{*view_.type_of(*view_.find(stream).value), stream, {}};
    target.detail[kMadeRoomFor] = visible_name(
        name_in_instance(stream), name_in_instance(prepared_.events.front().stream.value));
    add(target, kResourceEvicted, kNoObject, nullptr);
    check_eviction_cost(streams.size(), prepared_.index_cost - own_cost);
    view_.set(stream, &target.type, std::nullopt);
  }
}

void EventBuilder::leave(std::size_t place, const std::string& stream, const JsonValue& object) {
  tell(place, json_text(object));
  for (std::size_t i = 0; i < prepared_.events.size(); ++i)
    if (prepared_.events[i].stream.value == stream) prepared_.events_of[place] = i;
}

std::map<std::string, ChangedSize> EventBuilder::changed_sizes() const {
  std::map<std::string, ChangedSize> changed;
  for (const auto& [stream, size] : sizes_)
    changed[stream] = {view_.changed_type(stream),
                       static_cast<std::int64_t>(size.bytes - size.free), size.status_before,
                       size.status};
  return changed;
}

void EventBuilder::add(const Target& target, std::string_view type, std::string payload,
                       const JsonValue* object) {
  NewEvent event{{target.stream}, std::string(type), std::move(payload), target.detail, {}};
  const auto& before = view_.find(target.stream).value;
  event.changed_paths.emplace();
  if (view_.was_there(target.stream))
    event.changed_paths =
        before && object != nullptr ? changed_pointers(*before, *object) : changed_pointers({}, {});
  if (target.place) event.detail.merge(std::map(write_.operations[*target.place].detail));
  set_entries(target, object, event);
  if (target.place) prepared_.events_of[*target.place] = prepared_.events.size();
  prepared_.events.push_back(std::move(event));
}

/// The object's index entries, written with its event. Null: the object is gone.
void EventBuilder::set_entries(const Target& target, const JsonValue* object, NewEvent& event) {
  const auto& before = view_.find(target.stream).value;
  const bool is_first = prepared_.events.empty() && !batching_.under_lock;
  try {
    prepared_.index_cost +=
        set_index_entries(target.type, before ? &*before : nullptr, object, is_first, event);
  } catch (const NotIndexable& e) {
    throw ResourceError::invalid(about(target), "FieldValueInvalid", "", e.what());
  }
  if (event.type != kResourceEvicted && is_divisible())
    check_commit_cost(prepared_.index_cost, told_bytes_);
}

/// Whether the client or the server can split this write. If not, it may cost anything, so that
/// every stored object can be updated and deleted.
bool EventBuilder::is_divisible() const {
  if (write_.operations.size() > 1) return true;
  if (write_.dependents) return write_.dependents->keys.size() > 1;
  return batching_.loaded_dependents && !batching_.defer_cascade;
}

ResourceName EventBuilder::about(const Target& target) const {
  return target.place ? write_.operations[*target.place].about()
                      : ResourceName{target.type.type, "", ""};
}

/// Records an operation's result. A small patch may change a large object, a hundred times over,
/// and others wait while all of that is written.
void EventBuilder::tell(std::size_t place, std::string text) {
  told_bytes_ += text.size();
  if (told_bytes_ > kMaxCommitBytes)
    throw ResourceError::too_large(
        "the objects of one commit may have 8 MiB together, each as often as it is changed; make "
        "several commits");
  prepared_.results[place].text = std::move(text);
}

std::int64_t EventBuilder::counted_status(const JsonValue& object) const {
  return write_.limits && write_.limits->has_any() ? status_bytes(object) : 0;
}

EventBuilder::Size& EventBuilder::size_of(const std::string& stream) {
  if (const auto known = sizes_.find(stream); known != sizes_.end()) return known->second;
  const ObjectView::Object& before = view_.find(stream);
  const std::int64_t status = before.value ? counted_status(*before.value) : 0;
  return sizes_[stream] = {before.bytes_before, 0, status, status};
}

}  // namespace writ
