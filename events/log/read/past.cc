#include "events/log/read/past.h"

#include "events/database/log_head.h"

namespace writ {
namespace {

// Taken from the clock: a restored database does not know the pasts that began after its backup.
// Leaves room for 2^39 positions, and for the minutes until 2057.
constexpr char kBegin[] =
    "UPDATE log_head SET past = greatest("
    "past + (1::bigint << 39),"
    " floor(extract(epoch FROM clock_timestamp() - '2026-01-01 UTC') / 60)::bigint << 39)";

}  // namespace

std::int64_t read_past(Connection& connection) {
  return head_row(connection.exec("SELECT past FROM log_head ORDER BY position DESC LIMIT 1"))[0]
      .as<std::int64_t>();
}

void begin_past(Connection& connection) { connection.exec(kBegin); }

}  // namespace writ
