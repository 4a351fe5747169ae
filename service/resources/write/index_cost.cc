#include "service/resources/write/index_cost.h"

#include <algorithm>
#include <set>
#include "projections/resources/life_index.h"
#include "projections/resources/table.h"
#include "service/resources/error.h"

namespace writ {
namespace {

constexpr std::size_t kBytesPerEntry = 512;
constexpr std::size_t kMaxEvictedEntries = 20'000;

/// A long row counts several times. Each has the object's key twice.
std::size_t row_cost(const NewEvent& event, std::size_t bytes) {
  return 1 + (bytes + 2 * event.stream.value.size()) / kBytesPerEntry;
}

std::size_t entries_cost(const NewEvent& event, const JsonValue::Object& indexes) {
  std::size_t cost = 0;
  for (const auto& [id, entries] : indexes)
    for (const JsonValue& entry : *entries.array())
      cost += row_cost(
          event, entry.array()->front().string()->size() + entry.array()->back().string()->size());
  return cost;
}

JsonValue::Object stored_entries(const KnownDefinition& type, const JsonValue* object) {
  try {
    return object == nullptr ? JsonValue::Object() : type.stored_indexes.entries(object);
  } catch (const NotIndexable&) {  // it can still be corrected or deleted
    return {};
  }
}

/// The entries that only `these` have, by the id of their index and `suffix`.
JsonValue::Object entries_not_in(const JsonValue::Object& these, const JsonValue::Object& others,
                                 char suffix) {
  const auto key_of = [](const JsonValue& entry) {
    return std::pair<std::string_view, std::string_view>(*entry.array()->front().string(),
                                                         *entry.array()->back().string());
  };
  JsonValue::Object only;
  for (const auto& [id, entries] : these) {
    std::set<std::pair<std::string_view, std::string_view>> known;
    for (const JsonValue& entry : *others.at(id).array()) known.insert(key_of(entry));
    JsonValue::Array missing;
    for (const JsonValue& entry : *entries.array())
      if (!known.contains(key_of(entry))) missing.push_back(entry);
    only[id + suffix] = std::move(missing);
  }
  return only;
}

/// A part of their own, so that marking or orphaning an object leaves its other rows alone.
void set_life_entries(const JsonValue* before, const JsonValue* after, NewEvent& event) {
  if (!(before != nullptr && has_life_entries(*before)) &&
      !(after != nullptr && has_life_entries(*after)))
    return;
  JsonValue::Object stored, entries;
  add_life_entries(before, stored);
  add_life_entries(after, entries);
  if (entries != stored) event.index_entries[event.stream.value + "#life"] = json_text(entries);
}

[[noreturn]] void refuse_entries(const std::string& what, std::size_t count, std::size_t limit,
                                 const std::string& advice) {
  throw ResourceError(413, "RequestEntityTooLarge", "TooManyIndexEntries",
                      what + " " + std::to_string(count) +
                          " index entries (long ones count several times); the limit is " +
                          std::to_string(limit) + "; " + advice);
}

}  // namespace

std::size_t set_index_entries(const KnownDefinition& type, const JsonValue* before,
                              const JsonValue* after, bool is_first, NewEvent& event) {
  JsonValue::Object entries = type.stored_indexes.entries(after);
  const JsonValue::Object stored = stored_entries(type, before);
  const std::size_t has = entries_cost(event, entries), had = entries_cost(event, stored);
  if (has > kMaxEntriesPerObject && has > had && event.type != kResourceDeletionRequested)
    refuse_entries("the object would have", has, kMaxEntriesPerObject, "shorten its indexed lists");
  std::size_t paths = 0;
  if (event.changed_paths)
    for (const std::string& path : *event.changed_paths) paths += row_cost(event, path.size());
  set_life_entries(before, after, event);
  // All indexes or none: of a stream's events in one batch, the last one with entries counts.
  if (entries == stored && after != nullptr) return paths / 4;
  if (std::min(has, had) > kMaxEntriesPerObject && event.type != kResourceDeletionRequested) {
    // Even comparing so many rows would stall other writers, so only the difference is sent.
    JsonValue::Object delta = entries_not_in(entries, stored, '+');
    if (const std::size_t added = entries_cost(event, delta); added > kMaxEntriesPerObject)
      refuse_entries("the write would add", added, kMaxEntriesPerObject,
                     "change the indexed lists in several steps, or shorten them");
    delta.merge(entries_not_in(stored, entries, '-'));
    if (is_first && entries_cost(event, delta) < has) entries = std::move(delta);
  }
  if (!entries.empty()) event.index_entries[event.stream.value] = json_text(entries);
  return has + (had + paths) / 4;
}

bool fits_indexes(const KnownDefinition& type, const std::string& stream, const JsonValue& before,
                  const JsonValue& after) {
  NewEvent trial{{stream}, kResourceUpdated, "", {}};
  try {
    set_index_entries(type, &before, &after, false, trial);
    return true;
  } catch (const NotIndexable&) {
    return false;
  } catch (const ResourceError&) {
    return false;
  }
}

void check_eviction_cost(std::size_t objects, std::size_t cost) {
  if (objects > 1 && cost > kMaxEvictedEntries / 4)
    throw ResourceError(403, "Forbidden", "ResourceQuotaExceeded",
                        "to stay within its quota, the write would evict " +
                            std::to_string(objects) + " objects with over " +
                            std::to_string(kMaxEvictedEntries) +
                            " index entries, the most for one write; delete released objects, or "
                            "write less at once");
}

void check_commit_cost(std::size_t entries, std::size_t bytes) {
  constexpr std::size_t kObjectBytesPerEntry = 1536;
  entries += bytes / kObjectBytesPerEntry;
  if (entries > kMaxEntriesPerCommit)
    refuse_entries("the commit would write at least", entries, kMaxEntriesPerCommit,
                   "the size of its objects counts too; make several commits");
}

}  // namespace writ
