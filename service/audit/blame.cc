#include "service/audit/blame.h"

#include <map>

#include "events/database/array_literal.h"
#include "projections/resources/table.h"
#include "schema/json/pointer.h"
#include "schema/resources/object_diff.h"
#include "service/rpc/error.h"
#include "service/settings/proto_time.h"
#include "service/settings/write_decision.h"

namespace writ {
namespace {

using audit::v1::BlamedLeaf;
using audit::v1::LeafValue;
using flyteidl2::settings::SETTING_STATE_UNSET;

constexpr std::size_t kMaxBlameBytes = 16 << 20;  // of an answer

/// One value at one scope.
struct Said {
  const StoredAt* by;
  LeafValue value;
};

/// The value in effect, and the ones it hides from readable records, broadest first.
struct Effective {
  std::string path;
  std::string leaf;
  std::vector<Said> said;  // the last one is in effect
};

/// The same as merge does, but remembers the scopes. A scalar comes from the last scope that sets
/// it; an entry of a map from the last scope that has it, unless a scope in between unset the whole
/// map.
std::vector<Effective> effective_entries(const std::vector<StoredAt>& chain) {
  std::vector<Effective> all;
  std::map<std::string, std::size_t> places;
  std::map<std::string, bool> taken_back;  // entries below an UNSET
  for (const StoredAt& one : chain) {
    for (const LeafEntry& entry : leaf_entries(one.settings)) {
      if (entry.path == entry.leaf && entry.value.state() == SETTING_STATE_UNSET)
        for (const Effective& known : all)
          if (known.leaf == entry.path && known.path != entry.path) taken_back[known.path] = true;
      const auto [place, added] = places.try_emplace(entry.path, all.size());
      if (added) all.push_back({entry.path, entry.leaf, {}});
      std::vector<Said>& said = all[place->second].said;
      // Hidden from here on, so shown only to callers who may read the record.
      if (!said.empty() && !said.back().by->readable) said.pop_back();
      said.push_back({&one, entry.value});
      taken_back[entry.path] = false;
    }
  }
  std::erase_if(all, [&](const Effective& one) { return taken_back[one.path]; });
  return all;
}

void fill_origin(const EventMetadata& event, audit::v1::Origin* origin) {
  origin->set_position(static_cast<std::uint64_t>(event.position.value));
  origin->set_version(static_cast<std::uint64_t>(event.version.value));
  origin->set_actor(event.actor);
  origin->set_reason(event.reason);
  *origin->mutable_time() = to_proto(event.recorded_at);
}

void fill_origin(const std::optional<EventMetadata>& event, const Said& said,
                 const std::string& path, audit::v1::Origin* origin) {
  if (!event)
    throw CorruptLog("the index of changes has nothing about " + path + " of " +
                     said.by->key.storage_key());
  origin->set_scope_level(
      static_cast<flyteidl2::settings::ScopeLevel>(static_cast<int>(said.by->key.scope())));
  fill_origin(*event, origin);
}

/// Counts the size of an answer.
class AnswerSize {
 public:
  void add(const BlamedLeaf& leaf) {
    bytes_ += leaf.ByteSizeLong();
    if (bytes_ > kMaxBlameBytes)
      throw ConnectError(Code::kResourceExhausted,
                         "the answer would take more than 16 MiB; name a path to ask for a part");
  }

 private:
  std::size_t bytes_ = 0;
};

}  // namespace

audit::v1::BlameResponse blame_chain(const LastChanges& last_changes,
                                     const std::vector<StoredAt>& chain, Position position,
                                     const PathFilter& filter) {
  std::vector<Effective> effective = effective_entries(chain);
  std::erase_if(effective, [&](const Effective& one) { return !filter.matches(one.path); });
  std::vector<StreamPath> wanted;
  for (const Effective& one : effective)
    for (const Said& said : one.said)
      wanted.push_back({settings_stream(said.by->key).value, one.path});
  const std::vector<std::optional<EventMetadata>> events = last_changes(wanted);
  audit::v1::BlameResponse response;
  response.set_position(static_cast<std::uint64_t>(position.value));
  auto event = events.begin();
  AnswerSize size;
  for (const Effective& one : effective) {
    BlamedLeaf& leaf = *response.add_leaves();
    leaf.set_path(one.path);
    for (const Said& said : one.said) {
      const bool in_effect = &said == &one.said.back();
      audit::v1::HiddenLeaf* hidden = in_effect ? nullptr : leaf.add_hidden();
      *(in_effect ? leaf.mutable_value() : hidden->mutable_value()) = said.value;
      fill_origin(*event++, said, one.path,
                  in_effect ? leaf.mutable_origin() : hidden->mutable_origin());
    }
    size.add(leaf);
  }
  return response;
}

namespace {

constexpr std::size_t kMostParts = 10'000;
constexpr std::size_t kMostCompared = 32 << 20;  // of the content of events

/// Like find_at, but never an element of a list: a list is one part.
const JsonValue* part_at(const JsonValue& object, const JsonPointer& steps) {
  const JsonValue* value = &object;
  for (const std::string& step : steps)
    if (value = value->find({step}); value == nullptr) break;
  return value;
}

/// Finds the origin of each part of an object. The index names the event that changed a part, or an
/// object around it. In the second case the event's content shows whether the part changed.
class OriginsOfParts {
 public:
  OriginsOfParts(Connection& connection, const std::string& stream,
                 const std::vector<JsonChange>& parts)
      : connection_(connection), stream_(stream), parts_(parts) {}

  /// By the pointers of the parts, or of an object around them. 0: the first event of the stream.
  std::map<std::string, Position> find(Position position) {
    std::vector<std::size_t> all(parts_.size());
    for (std::size_t i = 0; i < all.size(); ++i) all[i] = i;
    look_up(all, position);
    while (!open_.empty()) {
      const auto newest = open_.extract(open_.begin());
      compare(newest.key(), newest.mapped());
    }
    return std::move(origins_);
  }

 private:
  /// A part, and the object around it that an event changed.
  struct Around {
    std::size_t part;
    std::string pointer;
  };

  void look_up(const std::vector<std::size_t>& parts, Position position) {
    std::map<std::string, Position> changed;
    for (const std::size_t part : parts)
      for (std::string pointer = parts_[part].pointer;
           changed.try_emplace(pointer).second && !pointer.empty();)
        pointer.resize(pointer.rfind('/'));
    std::vector<StreamPath> wanted;
    for (const auto& [pointer, none] : changed) wanted.push_back({stream_, pointer});
    const auto found =
        last_positions(connection_, wanted, std::vector<Position>(wanted.size(), position));
    for (std::size_t i = 0; i < found.size(); ++i)
      changed[wanted[i].path] = found[i].value_or(Position{0});
    for (const std::size_t part : parts) {
      const std::string& own = parts_[part].pointer;
      Position last = changed[own];
      std::optional<std::string> around;
      for (std::string pointer = own; !pointer.empty();) {
        pointer.resize(pointer.rfind('/'));
        if (changed[pointer] <= last) continue;
        last = changed[pointer];
        around = pointer;
      }
      if (around)
        open_[last].push_back({part, *std::move(around)});
      else
        origins_[own] = last;
    }
  }

  void compare(Position at, const std::vector<Around>& candidates) {
    HistoryQuery query;
    query.from = query.to = at;
    query.limit = 1;
    const EventInHistory one = std::move(read_history(connection_, query).events.at(0));
    const bool known = one.event.payload && one.previous_payload && compared_ < kMostCompared;
    if (!known) {
      for (const Around& candidate : candidates) {
        Position& origin = origins_[candidate.pointer];
        origin = std::max(origin, at);
      }
      return;
    }
    compared_ += one.event.payload->size() + one.previous_payload->size();
    const JsonValue before = read_stored(*one.previous_payload, "an event of " + stream_);
    const JsonValue after = read_stored(*one.event.payload, "an event of " + stream_);
    std::vector<std::size_t> others;
    for (const Around& candidate : candidates) {
      const std::string& pointer = parts_[candidate.part].pointer;
      const JsonPointer steps = parse_pointer(pointer).value();
      const JsonValue *const old = part_at(before, steps), *const now = part_at(after, steps);
      if (old != nullptr && now != nullptr && *old == *now)
        others.push_back(candidate.part);
      else
        origins_[pointer] = at;
    }
    if (!others.empty()) look_up(others, {at.value - 1});
  }

  Connection& connection_;
  const std::string stream_;
  const std::vector<JsonChange>& parts_;
  std::map<Position, std::vector<Around>, std::greater<>> open_;
  std::map<std::string, Position> origins_;
  std::size_t compared_ = 0;
};

}  // namespace

audit::v1::BlameResponse blame_object(Connection& connection, const ObjectAt& object,
                                      Position position, const std::string& path) {
  std::vector<JsonChange> parts = object_parts(object.object);
  std::erase_if(parts, [&](const JsonChange& part) {
    return !is_at_or_below(part.pointer, path) && !is_at_or_below(path, part.pointer);
  });
  if (parts.size() > kMostParts)
    throw ConnectError(Code::kResourceExhausted,
                       "the object has more than 10,000 parts; name a path to ask for some");
  const std::string& stream = object.event->stream.value;
  std::map<std::string, Position> origins =
      OriginsOfParts(connection, stream, parts).find(position);
  ArrayLiteral positions;
  for (auto& [pointer, origin] : origins) {
    if (origin.value == 0) origin = position_of_version(connection, stream, {1}).value();
    positions.add(origin.value);
  }
  std::map<Position, EventMetadata> events;
  for (EventMetadata& event : read_metadata(connection, std::move(positions).take()))
    events.emplace(event.position, std::move(event));
  audit::v1::BlameResponse response;
  response.set_position(static_cast<std::uint64_t>(position.value));
  AnswerSize size;
  for (const auto& [pointer, origin] : origins) {
    BlamedLeaf& leaf = *response.add_leaves();
    leaf.set_path(pointer);
    *leaf.mutable_value() = leaf_value(*part_at(object.object, parse_pointer(pointer).value()));
    fill_origin(events.at(origin), leaf.mutable_origin());
    size.add(leaf);
  }
  return response;
}

}  // namespace writ
