#include "events/log/log_events.h"

namespace writ {

StreamKind log_kind() {
  StreamKind kind;
  kind.name = kLogKind;
  kind.stream_prefix = kLogStream;
  kind.event_types = {kLogAccepted, kLogErased};
  // The reason for an erasure may name what was erased, in any instance.
  kind.history.readers = [](const std::string&) { return HistoryReaders{"*", "default"}; };
  kind.load = [](const std::any&) { return std::vector<StreamName>{{kLogStream}}; };
  kind.decide = [](const std::any& body, Reader&) -> Decision {
    const auto& event = std::any_cast<const LogEvent&>(body);
    return std::vector<NewEvent>{{{kLogStream}, event.type, "{}", event.detail}};
  };
  return kind;
}

}  // namespace writ
