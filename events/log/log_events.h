#pragma once

#include <map>
#include <string>

#include "events/log/stream_kind.h"

namespace writ {

/// Events about the log itself. No read model is folded from them.
inline constexpr char kLogKind[] = "log";
inline constexpr char kLogStream[] = "log";
/// An operator accepted a log that does not continue the last checkpoint. Its detail names both.
/// frozen
inline constexpr char kLogAccepted[] = "log.accepted";  // frozen
/// The content of one event was erased. Its detail says which, under kErasedPosition.
inline constexpr char kLogErased[] = "log.erased";  // frozen

/// An event of the log's own stream; the body of this kind's commands.
struct LogEvent {
  std::string type;
  std::map<std::string, std::string> detail;
};

/// Appends what it is given.
StreamKind log_kind();

}  // namespace writ
