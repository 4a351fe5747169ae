#include "projections/replay/index_build.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "events/database/array_literal.h"
#include "events/log/read/history.h"
#include "projections/replay/index_rows.h"
#include "projections/replay/table_build.h"
#include "projections/resources/table.h"

namespace writ {
namespace {

constexpr std::chrono::minutes kPatience{10};
constexpr std::int64_t kIndexedEvents = 200;  // whose objects are looked at in one go
constexpr std::int64_t kMostLeft = 500;       // for the last step, while writers wait

// One step for each existing index, not for each row.
constexpr char kUnused[] = R"sql(
WITH RECURSIVE present AS (
  (SELECT type, index FROM resource_index ORDER BY type, index LIMIT 1)
  UNION ALL
  SELECT next.* FROM present, LATERAL (
    SELECT type, index FROM resource_index r WHERE (r.type, r.index) > (present.type, present.index)
    ORDER BY type, index LIMIT 1) next
) SELECT type, index FROM present WHERE index <> ALL ($1::text[]))sql";

constexpr char kRemove[] =
    "DELETE FROM resource_index WHERE ctid = ANY (ARRAY(SELECT ctid FROM resource_index"
    " WHERE type = $1 AND index = $2 LIMIT 5000)) RETURNING 1";

// The current objects of a type whose streams have events after $2, up to $3.
constexpr char kWritten[] = R"sql(
WITH written AS MATERIALIZED (
  SELECT DISTINCT stream FROM events WHERE position > $2::bigint AND position <= $3::bigint
) SELECT stream, data::text FROM written JOIN resources ON key = substr(stream, 10)
WHERE starts_with(stream, 'resource/') AND split_part(stream, '/', 3) = $1)sql";

std::map<std::string, std::string> entries_of(const LookupRows& rows, const IndexMaker& maker) {
  std::map<std::string, std::string> entries;
  for (const auto& row : rows) entries[*row[0]] = maker.entries(*row[0], *row[1]);
  return entries;
}

std::vector<std::string> written(const std::string& type, Position after, Position to) {
  return {type, std::to_string(after.value), std::to_string(to.value)};
}

}  // namespace

IndexBuild::IndexBuild(const std::string& conninfo) : connection_(conninfo) {
  begin_building(connection_, resource_streams().index->name, kPatience);
}

void IndexBuild::remove_unused() {
  // In one snapshot, because a new type may get its first rows meanwhile.
  connection_.exec("BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY");
  const IndexMaker maker = index_maker(connection_, {});
  std::vector<std::string> used = maker.made;
  used.insert(used.end(), maker.others.begin(), maker.others.end());
  const pqxx::result unused = connection_.exec_params(kUnused, {text_array(used)});
  connection_.exec("COMMIT");
  for (const pqxx::row& row : unused)
    while (!connection_.exec_params(kRemove, {row[0].c_str(), row[1].c_str()}).empty()) {
    }
}

Position IndexBuild::build(const std::string& type, const TypeIndexes& indexes) {
  if (!std::exchange(has_built_, true)) remove_unused();  // later, it would remove our own rows
  const StreamKind kind = resource_streams();
  const IndexMaker maker = maker_of(indexes);
  const Position begun = read_head(connection_).position;
  for (const pqxx::row& instance : connection_.exec_params(
           "SELECT type FROM resource_types WHERE split_part(type, '/', 2) = $1", {type})) {
    const std::string prefix = std::string(instance[0].c_str()) + "/";
    for (KeyPiece piece; !piece.end;) {
      connection_.exec("BEGIN; SET LOCAL synchronous_commit = off");
      piece = index_next_keys(connection_, kind, maker, prefix, piece.last);
      connection_.exec("COMMIT");
    }
  }
  return catch_up(type, indexes, begun);
}

Position IndexBuild::catch_up(const std::string& type, const TypeIndexes& indexes, Position done) {
  const KindIndex index = *resource_streams().index;
  const IndexMaker maker = maker_of(indexes);
  for (;;) {
    const Position head = read_head(connection_).position;
    if (done == head) return done;
    const Position to{std::min(done.value + kIndexedEvents, head.value)};
    connection_.exec("BEGIN; SET LOCAL synchronous_commit = off");
    write_entries(connection_, index,
                  entries_of(look_up(connection_, kWritten, written(type, done, to)), maker));
    connection_.exec("COMMIT");
    done = to;
    if (head.value - done.value < kIndexedEvents) return done;
  }
}

std::optional<std::map<std::string, std::string>> last_entries(Reader& reader,
                                                               const std::string& type,
                                                               const TypeIndexes& indexes,
                                                               Position done) {
  const Position head{std::stoll(*reader.query("SELECT position FROM log_head", {})[0][0])};
  if (head.value - done.value > kMostLeft) return std::nullopt;
  return entries_of(reader.query(kWritten, written(type, done, head)), maker_of(indexes));
}

}  // namespace writ
