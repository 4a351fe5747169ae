#include "projections/consumer/cursor.h"

#include "events/database/log_head.h"

namespace writ {
namespace {

constexpr char kSelectCursor[] = "SELECT position FROM consumers WHERE name = $1";
constexpr char kInsertCursor[] =
    "INSERT INTO consumers AS c (name, position) SELECT $1, position FROM log_head"
    " ON CONFLICT (name) DO UPDATE SET position = c.position RETURNING position";
constexpr char kUpdateCursor[] =
    "UPDATE consumers SET position = $2 WHERE name = $1"
    " RETURNING set_config('synchronous_commit', 'off', true)";

}  // namespace

Position open_cursor(Connection& connection, const std::string& consumer) {
  pqxx::result rows = connection.exec_params(kSelectCursor, {consumer});
  if (rows.empty()) rows = connection.exec_params(kInsertCursor, {consumer});
  return {head_row(rows)[0].as<std::int64_t>()};
}

void store_cursor(Connection& connection, const std::string& consumer, Position position) {
  connection.exec_params(kUpdateCursor, {consumer, std::to_string(position.value)});
}

}  // namespace writ
