#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "events/sha256.h"
#include "events/types.h"

namespace writ {

/// An event to append, made by a decision. The sequencer adds its version, position, time and
/// hashes.
struct NewEvent {
  StreamName stream;
  std::string type;  ///< e.g. `settings.updated`; frozen once released.
  std::string
      payload;  ///< The full new state as JSON, UTF-8 without U+0000; these bytes are hashed.
  std::map<std::string, std::string> detail;  ///< Flat, at most 4 KiB in all, e.g. `reverted_to`.
  /// What differs from the event before, for the index `changed_paths`. Nothing: the index finds
  /// out itself.
  std::optional<std::vector<std::string>> changed_paths = {};
  /// New index entries, by the names of their streams; see KindIndex. They replace the stream's old
  /// entries. Other streams keep theirs.
  std::map<std::string, std::string> index_entries = {};
  /// If `actor` is set, both replace those of the command.
  std::string actor = {}, reason = {};
};

/// The newest event of the log, and the log's name.
struct LogHead {
  Position position;
  Timestamp recorded_at;
  std::string log_id;  ///< Hex.
};

/// Everything the log says about an event except its content: small, however large the event is.
struct EventMetadata {
  Position position;
  StreamName stream;
  StreamVersion version;
  std::string type;
  Timestamp recorded_at;
  std::string actor;
  std::string reason;
  std::string request_id;
  std::string command_id;  ///< UUID, shared by all events of one command.
  std::map<std::string, std::string> detail = {};
};

/// One event as the log keeps it.
struct RecordedEvent : EventMetadata {
  std::optional<std::string> payload;  ///< Empty once erased.
  std::optional<std::string> payload_salt;
  std::string envelope;
  Digest leaf_hash;
};

}  // namespace writ
