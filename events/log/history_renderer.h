#pragma once

#include <functional>
#include <string>
#include <vector>

namespace writ {

struct EventInHistory;  // events/log/read/history.h
namespace audit::v1 {
class Change;  // writ/audit/v1/audit.pb.h
}

/// Who may read the history of a stream.
struct HistoryReaders {
  std::string scope = "*";  ///< Where the role is needed: `*`, `domain/project` or `ns:namespace`.
  std::string instance;     ///< Whose callers alone see it; "" for all.
};

/// How the history of a kind's streams is told. All functions are pure; an empty one adds nothing.
struct KindHistory {
  std::function<HistoryReaders(const std::string& stream)> readers = {};

  /// Sets what the stream is about.
  std::function<void(const std::string& stream, audit::v1::Change* change)> name = {};

  /// Adds what an event changed. The event's content is there, and that of the one before it unless
  /// it is the first. Throws CorruptLog.
  std::function<void(const EventInHistory& one, audit::v1::Change* change)> tell = {};

  /// The event's rows in the index `changed_paths`. Content may have been erased. What is written
  /// together with an event must be the same rows. Throws CorruptLog.
  std::function<std::vector<std::string>(const EventInHistory& one)> changed_paths = {};
};

}  // namespace writ
