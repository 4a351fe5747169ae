#pragma once

#include <any>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "events/log/command.h"
#include "events/log/history_renderer.h"
#include "events/log/projector.h"

namespace writ {

/// A kind of streams, such as settings. It holds everything the log needs to know about them;
/// nothing else reads their payloads. service/app/kinds.h lists the kinds.
struct StreamKind {
  std::string name;  ///< Named by the commands it decides.
  /// Its streams: those that begin so, or the one of this name if it does not end in a slash. "":
  /// it writes to those of others.
  std::string stream_prefix;
  std::vector<std::string> event_types;  ///< Its streams may have only these.

  /// The streams to load together before `decide`; others are looked up one by one.
  std::function<std::vector<StreamName>(const std::any& body)> load;

  /// Decides one command. Pure except for `reader`; may be called again with the same body.
  std::function<Decision(const std::any& body, Reader& reader)> decide;

  std::optional<InlineProjection> project;
  std::optional<KindTotals> totals = {};
  std::optional<KindIndex> index = {};

  /// Describes the first difference between two payloads, for people; "" when it cannot tell.
  std::function<std::string(const std::string& one, const std::string& other)> difference = {};

  KindHistory history = {};

  /// The oldest server that reads these streams correctly, as its `kProgramNumber`; 0 for any. An
  /// append raises `schema_info.min_program` to it in the event's own transaction.
  int min_program = 0;
  std::map<std::string, int> min_program_by_type = {};  ///< For event types that need more.

  /// Whether a command expects one of the streams of `load` to have no event. If that stream is not
  /// cached, the append checks this instead of a query before it. May be empty.
  std::function<bool(const std::any& body, const StreamName& stream)> expects_absent = {};
};

/// The kind that a stream belongs to; null when no kind fits.
const StreamKind* find_kind(const std::vector<StreamKind>& kinds, std::string_view stream);
/// The same for an event. Throws CorruptLog when this program does not know its stream or type.
const StreamKind& kind_of(const std::vector<StreamKind>& kinds, Position position,
                          std::string_view stream, std::string_view type);

}  // namespace writ
