#include "projections/flyte/table.h"

#include "events/database/array_literal.h"
#include "events/log/cache/state_query.h"

namespace writ {
namespace {

// Finds the table as Flyte does, by the search path. Writ's own projection has the same name.
constexpr char kFindFlyteTable[] = R"sql(
RESET search_path;
SELECT set_config('search_path', c.relnamespace::regnamespace::text, false),
       set_config('writ.mirror', 'on', false)
FROM pg_class c WHERE c.oid = to_regclass('settings')
  AND NOT EXISTS (SELECT FROM pg_class WHERE relnamespace = c.relnamespace AND relname = 'log_head')
  AND 5 = (SELECT count(*) FROM pg_attribute WHERE attrelid = c.oid
           AND attname IN ('key', 'data', 'version', 'created_at', 'updated_at')))sql";

constexpr char kMirrorStateSql[] = R"sql(
SELECT phase, log_id, position, leaf_hash, recorded_us,
       EXISTS (SELECT FROM pg_trigger WHERE tgrelid = 'settings'::regclass
               AND tgname = 'writ_mirror_guard' AND tgenabled IN ('O', 'A')),
       repaired,
       (SELECT count(*) FROM writ_mirror_rows WHERE note <> '' AND NOT owned),
       (SELECT count(*) FROM writ_mirror_rows WHERE note <> '' AND owned),
       (extract(epoch FROM reconciled_at) * 1000000)::bigint
FROM writ_mirror)sql";

constexpr char kMirrorUpdateOne[] = R"sql(
WITH moved AS (
  UPDATE writ_mirror SET position = $6, leaf_hash = $7, recorded_us = $8
  WHERE only_row AND phase = 'active' AND position = $5
    AND EXISTS (SELECT FROM writ_mirror_rows WHERE key = $1 AND owned AND note = $4)
    AND EXISTS (SELECT FROM settings WHERE key = $1)
  RETURNING 1)
UPDATE settings SET data = $2::jsonb, version = $3, updated_at = now()
WHERE key = $1 AND EXISTS (SELECT FROM moved) RETURNING 1)sql";

// Not ON CONFLICT for `settings`: that would take an id from Flyte's sequence for every update.
constexpr char kMirrorWrite[] = R"sql(
WITH wanted AS (
  SELECT w.key, w.data::jsonb, w.version, w.note, s.key IS NULL AS missing,
         s.key IS NULL OR r.owned IS TRUE AS owned, r.note AS old_note,
         (s.data, s.version) IS DISTINCT FROM (w.data::jsonb, w.version) AS differs
  FROM unnest($1::text[], $2::text[], $3::bigint[], $4::text[]) AS w (key, data, version, note)
  LEFT JOIN LATERAL (SELECT * FROM settings WHERE key = w.key LIMIT 1) s ON true
  LEFT JOIN LATERAL (SELECT * FROM writ_mirror_rows WHERE key = w.key LIMIT 1) r ON true),
updated AS (
  UPDATE settings s SET data = w.data, version = w.version, updated_at = now()
  FROM wanted w WHERE s.key = w.key AND w.owned AND w.differs AND NOT w.missing),
inserted AS (
  INSERT INTO settings (key, data, version, created_at, updated_at)
  SELECT key, data, version, now(), now() FROM wanted WHERE missing),
noted AS (
  INSERT INTO writ_mirror_rows (key, owned, note)
  SELECT key, owned, CASE WHEN owned THEN note ELSE $5 END FROM wanted
  WHERE old_note IS DISTINCT FROM CASE WHEN owned THEN note ELSE $5 END
  ON CONFLICT (key) DO UPDATE SET owned = excluded.owned, note = excluded.note)
SELECT key FROM wanted WHERE owned AND differs)sql";

// The explicit collation is that of Flyte's index.
constexpr char kMirrorRemove[] = R"sql(
WITH gone AS (
  DELETE FROM writ_mirror_rows
  WHERE key > $1 AND key <= $2 AND owned AND key NOT IN (SELECT unnest($3::text[])) RETURNING key)
DELETE FROM settings WHERE key = ANY (ARRAY(SELECT key COLLATE "default" FROM gone)))sql";

constexpr char kMirrorListForeign[] = R"sql(
WITH gone AS (
  DELETE FROM writ_mirror_rows r WHERE note <> '' AND NOT owned
    AND NOT EXISTS (SELECT FROM settings WHERE key = r.key COLLATE "default")),
found AS (
  INSERT INTO writ_mirror_rows (key, owned, note)
  SELECT key, false, $1 FROM settings s WHERE key LIKE 'v1::%'
    AND NOT EXISTS (SELECT FROM writ_mirror_rows WHERE key = s.key OFFSET 0))
UPDATE writ_mirror SET reconciled_at = now())sql";

constexpr char kForeignRowNote[] =
    "this row was never imported, so Writ leaves it alone; run `writ flyte import`";

Timestamp mirror_time(const pqxx::field& field) {
  return Timestamp(std::chrono::microseconds(field.as<std::int64_t>()));
}

}  // namespace

FlyteTable::FlyteTable(Connection& connection) : connection_(connection) {
  if (connection_.exec(kFindFlyteTable).empty())
    throw StartError(
        "Flyte's table `settings` is not on the search path of --flyte-database-url; use the "
        "database and role of Flyte's run service, which creates it");
  connection_.exec(kByIndex);
  connection_.prepare("mirror_state", kMirrorStateSql);
  connection_.prepare("mirror_update_one", kMirrorUpdateOne);
}

MirrorState FlyteTable::state() {
  if (connection_.exec("SELECT to_regclass('writ_mirror')")[0][0].is_null()) return {};
  const pqxx::result rows = connection_.exec_prepared("mirror_state");
  if (rows.empty()) return {};
  const pqxx::row row = rows[0];
  MirrorState state{row[0].c_str(),
                    row[1].c_str(),
                    {{row[2].as<std::int64_t>()}, row[3].c_str(), mirror_time(row[4])},
                    row[5].as<bool>(),
                    row[6].as<std::int64_t>(),
                    row[7].as<std::int64_t>(),
                    row[8].as<std::int64_t>()};
  if (!row[9].is_null()) state.reconciled_at = mirror_time(row[9]);
  return state;
}

std::vector<std::pair<std::string, std::string>> FlyteTable::findings(std::size_t limit) {
  std::vector<std::pair<std::string, std::string>> found;
  for (const pqxx::row& row : connection_.exec_params(
           "SELECT key, note FROM writ_mirror_rows WHERE note <> '' ORDER BY owned, key LIMIT $1",
           {std::to_string(limit)}))
    found.emplace_back(row[0].c_str(), row[1].c_str());
  return found;
}

bool FlyteTable::try_update(const MirroredRow& row, Position from, const MirrorCursor& to) {
  const pqxx::result updated = connection_.exec_prepared(
      "mirror_update_one", row.key, row.data, row.version, row.note, from.value, to.position.value,
      to.leaf_hash, to.recorded_at.time_since_epoch().count());
  return !updated.empty();
}

void FlyteTable::begin(const MirrorState& expected) {
  const pqxx::result rows =
      connection_.exec("BEGIN; SELECT phase, position FROM writ_mirror FOR UPDATE");
  if (!rows.empty() && rows[0][0].c_str() == expected.phase &&
      rows[0][1].as<std::int64_t>() == expected.cursor.position.value)
    return;
  connection_.exec("ROLLBACK");
  throw MirrorStateChanged();
}

void FlyteTable::move(const std::string& phase, const MirrorCursor& to) {
  connection_.exec_params(
      "UPDATE writ_mirror SET phase = $1, position = $2, leaf_hash = $3, recorded_us = $4",
      {phase, std::to_string(to.position.value), to.leaf_hash,
       std::to_string(to.recorded_at.time_since_epoch().count())});
}

std::vector<std::string> FlyteTable::write(const std::vector<MirroredRow>& rows) {
  ArrayLiteral keys, data, versions, notes;
  for (const MirroredRow& row : rows) {
    keys.add(row.key);
    data.add(row.data);
    versions.add(row.version);
    notes.add(row.note);
  }
  std::vector<std::string> written;
  // Planned each time: one transaction may grow the table from nothing to every scope.
  for (const pqxx::row& row : connection_.exec_params(
           kMirrorWrite, {std::move(keys).take(), std::move(data).take(),
                          std::move(versions).take(), std::move(notes).take(), kForeignRowNote}))
    written.emplace_back(row[0].c_str());
  return written;
}

std::size_t FlyteTable::remove_others(const std::string& after, const std::string& last,
                                      const std::vector<std::string>& keep) {
  return static_cast<std::size_t>(
      connection_.exec_params(kMirrorRemove, {after, last, text_array(keep)}).affected_rows());
}

void FlyteTable::count_repairs(std::size_t rows) {
  connection_.exec_params("UPDATE writ_mirror SET repaired = repaired + $1",
                          {std::to_string(rows)});
}

void FlyteTable::finish_reconcile() {
  connection_.exec_params(kMirrorListForeign, {kForeignRowNote});
}

}  // namespace writ
