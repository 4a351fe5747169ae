#include "service/resources/write/capacity.h"

#include <algorithm>

#include "service/resources/write/eviction.h"

namespace writ {
namespace {

// How much others may write before the totals are read again.
constexpr std::chrono::seconds kRecent{2};
constexpr std::int64_t kObjectsMeanwhile = 50'000;
constexpr std::int64_t kBytesMeanwhile = std::int64_t{2} << 30;
// An object must be able to finish, and so be released, when its quota is full.
constexpr std::int64_t kFreeStatusBytes = 1024;  // of each object: never refused
constexpr std::int64_t kStatusAllowance = 4096;  // by which larger statuses may exceed a limit

/// What a write adds to a kind, or to all.
struct Growth {
  ResourceLimits::Kind limit;
  std::int64_t objects = 0, bytes = 0;
  std::int64_t status = 0, free_status = 0;  ///< Parts of `bytes`.
};

class Room {
 public:
  Room(const ResourceWrite& write, const std::map<std::string, ChangedSize>& changed,
       ObjectView& view, WriteReader& reader, ResourceReads& reads)
      : write_(write), changed_(changed), view_(view), reader_(reader), reads_(reads) {}

  std::optional<std::vector<std::string>> make(WriteBatching& batching) {
    find_quotas();
    if (quotas_.all.empty() || is_surely_enough()) return std::vector<std::string>();
    count();
    if (quotas_.are_met()) return std::vector<std::string>();
    view_.require_all_types();  // any of them may refer to a candidate
    return choose_evictions(write_, quotas_, view_, reader_, reads_, batching);
  }

 private:
  const ResourceLimits& limits() const { return *write_.limits; }

  /// The totals that the write increases.
  void find_quotas() {
    std::map<std::string, Growth> kinds;
    Growth all{{kNoLimit, limits().bytes}};
    for (const auto& [stream, after] : changed_) {
      const auto before = static_cast<std::int64_t>(view_.find(stream).bytes_before);
      Growth& kind = kinds[qualified_kind(after.type->type)];
      kind.limit = limits().of(after.type->type);
      for (Growth* growth : {&kind, &all}) {
        growth->objects += (after.bytes > 0 ? 1 : 0) - (before > 0 ? 1 : 0);
        growth->bytes += after.bytes - before;
        growth->status += after.status - after.status_before;
        // Also when negative: else free bytes could be moved into the spec, again and again.
        growth->free_status += std::min(after.status, kFreeStatusBytes) -
                               std::min(after.status_before, kFreeStatusBytes);
      }
    }
    for (const auto& [kind, growth] : kinds) add_quotas(kind, growth);
    add_quotas("", all);
  }

  void add_quotas(const std::string& kind, const Growth& growth) {
    if (growth.objects > 0 && growth.limit.objects != kNoLimit)
      quotas_.all.push_back({kind, false, growth.limit.objects, growth.objects});
    if (growth.bytes > growth.free_status && growth.limit.bytes != kNoLimit)
      quotas_.all.push_back({kind, true, growth.limit.bytes, growth.bytes, 0,
                             growth.bytes <= growth.status ? kStatusAllowance : 0});
  }

  /// Adds the current totals of the types that a limit counts, and calls `visit` for each.
  template <typename Visit>
  void add(const std::map<std::string, TypeTotals>& totals, const Visit& visit) {
    for (Quota& quota : quotas_.all) {
      quota.used = 0;
      for (const auto& [type, total] : totals) {
        if (!quota.covers(qualified_kind(view_.definitions(), type))) continue;
        quota.used += quota.bytes ? total.bytes : total.objects;
        visit(type, total);
      }
    }
  }

  bool is_surely_enough() {
    if (!write_.totals || std::chrono::steady_clock::now() - write_.totals->read_at > kRecent)
      return false;
    add(write_.totals->types, [](const auto&...) {});
    return std::ranges::all_of(quotas_.all, [](const Quota& one) {
      return one.excess() + (one.bytes ? kBytesMeanwhile : kObjectsMeanwhile) < 0;
    });
  }

  /// Uses the current totals, which must still be the same when the write takes place.
  void count() {
    const std::map<std::string, TypeTotals> totals = read_totals(reader_);
    for (const auto& [stream, after] : changed_) {
      const std::string type = write_.instance + "/" + after.type->type.id();
      if (!totals.contains(type)) reads_.note_type(type, {});
    }
    add(totals, [&](const std::string& type, const TypeTotals& total) {
      reads_.note_type(type, total.position);
    });
  }

  const ResourceWrite& write_;
  const std::map<std::string, ChangedSize>& changed_;
  ObjectView& view_;
  WriteReader& reader_;
  ResourceReads& reads_;
  Quotas quotas_;
};

}  // namespace

std::int64_t status_bytes(const JsonValue& object) {
  constexpr std::string_view kName = R"(,"status":)";
  const JsonValue* const status = object.find({"status"});
  return status == nullptr ? 0 : std::ssize(kName) + std::ssize(json_text(*status));
}

std::optional<std::vector<std::string>> make_room(const ResourceWrite& write,
                                                  const std::map<std::string, ChangedSize>& changed,
                                                  ObjectView& view, WriteReader& reader,
                                                  ResourceReads& reads, WriteBatching& batching) {
  if (!write.limits || !write.limits->has_any()) return std::vector<std::string>();
  return Room(write, changed, view, reader, reads).make(batching);
}

}  // namespace writ
