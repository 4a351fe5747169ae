#include "service/resources/defaults.h"

#include "projections/resources/table.h"
#include "service/rpc/memory_reservation.h"

namespace writ {
namespace {

bool may_lack_defaults(const KnownDefinition& type, Position position) {
  return position < type.recorded && type.schema.has_defaults();
}

}  // namespace

std::optional<JsonValue> with_new_defaults(const KnownDefinition& type, const JsonValue& stored,
                                           Position position, const ReserveMemory& reserve) {
  if (!may_lack_defaults(type, position)) return std::nullopt;
  JsonValue object = stored;
  if (!type.schema.fill_defaults(object, reserve)) return std::nullopt;
  sort_lists(type.sorted, &object);
  return object;
}

std::optional<std::string> with_new_defaults(const RequestContext& context,
                                             const KnownDefinition& type, std::string_view stored,
                                             Position position) {
  if (!may_lack_defaults(type, position)) return std::nullopt;
  MemoryReservation memory(&context);
  memory.add(2 * parsed_size(stored), std::chrono::seconds(5));
  const auto object = with_new_defaults(type, read_stored(stored, "a resource"), position,
                                        [&](std::size_t bytes) { memory.add(bytes); });
  return object ? std::optional(json_text(*object)) : std::nullopt;
}

}  // namespace writ
