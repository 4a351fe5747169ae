#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <unordered_set>
#include <utility>
#include <vector>

#include "events/proof/envelope.h"
#include "events/proof/merkle.h"
#include "events/proof/tile.h"

namespace writ {

/// An event as somebody stores it: the input of its hashes.
struct ChainedEvent {
  std::string_view envelope;
  std::optional<std::string_view> payload;  ///< Nothing once erased.
  std::optional<std::string_view> salt;
};

/// What is known about a stream after some of its events were checked.
struct StreamEnd {
  StreamVersion version;
  Digest leaf{};
  Position first;        ///< Of its first event, when that was checked.
  Position newest;       ///< The same of the newest.
  Timestamp created_at;  ///< Of the same.
  Timestamp updated_at;
  std::string type;         ///< Of the newest.
  std::uint64_t place = 0;  ///< As the caller told with the newest event.
  bool erased = false;      ///< The newest.
};

/// A full tile, computed from its events.
struct GrownTile {
  TileId id;
  Digest hashes_digest{};  ///< SHA-256 of its hashes.
  Digest root{};
};

/// The position whose content this event says was erased, in the event's own text; nothing for
/// other events.
std::optional<std::string> erased_position(const Envelope& envelope);

/// Recomputes a log from its events in order: every hash, each stream's chain, the Merkle tree and
/// its tiles. Needs some memory for each stream, and no more. Pure; the caller reads a database or
/// a file. Throws CorruptLog that names the first wrong position.
class EventChain {
 public:
  /// Starts at the first event. `log_id` is hex; "" accepts the id in the first event.
  explicit EventChain(std::string log_id) : log_id_(std::move(log_id)) {}

  /// Starts at the event after `tree`. `partial` has, level by level, the hashes of the last tile
  /// that is not full. `find_stream` is called when a stream is first seen; it returns nothing for
  /// a new stream.
  EventChain(std::string log_id, Frontier tree, std::vector<std::string> partial, Timestamp time,
             std::function<std::optional<StreamEnd>(const std::string&)> find_stream);

  /// Checks the next event. `place` is kept with its stream.
  const Envelope& add(const ChainedEvent& event, std::uint64_t place = 0);

  /// Positions whose payload is missing although no event says that it was erased. Only the whole
  /// log can tell.
  std::vector<Position> unexplained() const;

  /// Checks that there are none except `erased_later`: what erased_position() returned for events
  /// outside this chain. Throws as `add` does.
  void check_erasures(const std::unordered_set<std::string>& erased_later = {}) const;

  Position position() const { return {tree_.size()}; }
  Digest root() const { return tree_.root(); }
  const Digest& last_leaf() const { return leaf_; }
  const std::string& log_id() const { return log_id_; }
  const std::unordered_map<std::string, StreamEnd>& streams() const { return streams_; }

  /// The tiles that became full since the last call.
  std::vector<GrownTile> take_full_tiles() { return std::exchange(full_, {}); }

 private:
  void check(const Envelope& envelope, const ChainedEvent& event) const;
  void grow();

  std::string log_id_;
  Frontier tree_;
  Timestamp time_{};
  std::function<std::optional<StreamEnd>(const std::string&)> find_stream_;
  std::unordered_map<std::string, StreamEnd> streams_;
  std::vector<std::string> growing_;  // of each level, the hashes of the last tile
  std::vector<GrownTile> full_;
  Envelope envelope_;
  Digest leaf_{};
  std::vector<Position> without_payload_;
  std::unordered_set<std::string> erased_;  // positions, as events say them
};

}  // namespace writ
