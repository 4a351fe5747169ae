#include "projections/access/restore.h"

#include <chrono>
#include <string>

namespace writ {
namespace {

constexpr char kRestoreEvents[] = R"sql(
  SELECT type = 'access.confirmed', max(position), (extract(epoch FROM max(recorded_at)) * 1000000)::bigint
  FROM events WHERE stream IN ('log', $1) AND type IN ('log.accepted', 'access.suspended', 'access.confirmed')
    AND ($2::bigint = 0 OR position <= $2::bigint)
  GROUP BY 1)sql";

RestoreState restore_state_of(const LookupRows& rows) {
  RestoreState state;
  for (const auto& row : rows) {
    const bool confirms = row[0] == "t";
    (confirms ? state.confirmed : state.restored).value = std::stoll(*row[1]);
    (confirms ? state.confirmed_at : state.restored_at) =
        Timestamp(std::chrono::microseconds(std::stoll(*row[2])));
  }
  return state;
}

}  // namespace

RestoreState read_restore_state(Connection& connection, Position at) {
  return restore_state_of(
      look_up(connection, kRestoreEvents, {kAccessStream, std::to_string(at.value)}));
}

RestoreState read_restore_state(Reader& reader) {
  return restore_state_of(reader.query(kRestoreEvents, {kAccessStream, "0"}));
}

}  // namespace writ
