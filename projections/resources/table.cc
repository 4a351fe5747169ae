#include "projections/resources/table.h"

#include "events/errors.h"
#include "projections/resources/history.h"
#include "projections/resources/type_indexes.h"
#include "schema/resources/object_diff.h"

namespace writ {
namespace {

constexpr int kFoldVersion = 1;

// The stream is resource/INSTANCE/TYPE/NAMESPACE/NAME. No part has a slash. In a rebuild that works
// in parts, an erased event may be the last one of a part: it is stored as null until a later part
// brings the event that superseded it.
constexpr char kRows[] = R"sql(
INSERT INTO resources (id, key, data, version, created_at, updated_at, position, type, namespace, name,
                       uid, bytes)
SELECT first_position, substr(stream, 10), coalesce(payload, 'null')::json, version, first_recorded_at,
       recorded_at, position, split_part(stream, '/', 2) || '/' || split_part(stream, '/', 3),
       split_part(stream, '/', 4), split_part(stream, '/', 5),
       (payload::json #>> '{metadata,uid}')::uuid,
       CASE WHEN payload <> 'null' THEN octet_length(payload) ELSE 0 END
FROM)sql";

constexpr char kOntoOlder[] = R"sql(
WHERE starts_with(stream, 'resource/')
ON CONFLICT (key) DO UPDATE
SET data = excluded.data, version = excluded.version, updated_at = excluded.updated_at,
    position = excluded.position, uid = excluded.uid, bytes = excluded.bytes
)sql";

// A single update keeps the uid, which saves two of three passes over the JSON.
constexpr char kUpdate[] = R"sql(
UPDATE resources SET data = newer.payload::json, version = newer.version, updated_at = newer.recorded_at,
                     position = newer.position,
                     uid = CASE WHEN newer.version = resources.version + 1 AND newer.type = 'resource.updated'
                                THEN resources.uid ELSE (newer.payload::json #>> '{metadata,uid}')::uuid END,
                     bytes = CASE WHEN newer.payload <> 'null' THEN octet_length(newer.payload) ELSE 0 END)sql";

// `resource_types` has few rows, and each write changes one. So they are found by their place, too.
constexpr char kTotals[] = R"sql(, resource_changes AS (
  SELECT split_part(stream, '/', 2) || '/' || split_part(stream, '/', 3) AS type, newer.position,
         (payload <> 'null')::integer - (uid IS NOT NULL)::integer AS objects,
         CASE WHEN payload <> 'null' THEN octet_length(payload) ELSE 0 END - coalesce(old.bytes, 0) AS bytes
  FROM newer_resources newer LEFT JOIN resources old ON old.ctid = place
), resource_sums AS (
  SELECT type, max(position) AS position, sum(objects) AS objects, sum(bytes) AS bytes,
         (SELECT ctid FROM resource_types old WHERE old.type >= changes.type AND old.type <= changes.type
          ORDER BY old.type DESC LIMIT 1) AS place
  FROM resource_changes changes GROUP BY type
), resource_totals AS (
  UPDATE resource_types types
  SET position = sums.position, objects = types.objects + sums.objects, bytes = types.bytes + sums.bytes
  FROM resource_sums sums WHERE types.ctid = sums.place
), resource_first AS (
  INSERT INTO resource_types (type, position, objects, bytes)
  SELECT type, position, objects, bytes FROM resource_sums WHERE place IS NULL
))sql";

constexpr char kTotalsAgain[] = R"sql(
DELETE FROM resource_types;
INSERT INTO resource_types (type, position, objects, bytes)
SELECT type, max(position), count(uid), sum(bytes) FROM resources GROUP BY type)sql";

// Both changes see the table as it was before, and never touch the same row. Stored and wanted rows
// are compared by one sort: the write path has no hash joins, so a join would be quadratic. Stored
// rows are found by their key for each stream, and each `content` is parsed twice in all.
// `entries.stream` may end in `#PART`: the parts of an object's entries are replaced separately.
// Instead of all entries of an index `ID`, `content` may have those to add as `ID+`, and those to
// remove as `ID-`.
constexpr char kIndex[] = R"sql(, resource_entries AS (
  SELECT *, count(stored_at) OVER same AS stored, count(*) OVER same AS copies FROM (
    SELECT CASE WHEN right(told.id, 1) = '-' THEN coalesce((
             SELECT ctid FROM resource_index old
             WHERE (old.type, old.index, old.value, old.namespace, old.place, old.name) =
                   (objects.type, left(told.id, -1), entry ->> 0, objects.namespace, entry ->> 1, objects.name)),
             '(0,0)') END AS stored_at,
           type, rtrim(told.id, '+-') AS index, entry ->> 0 AS value, namespace, entry ->> 1 AS place, name, key
    FROM (SELECT split_part(substr(stream, 10), '#', 1) AS key,
                 split_part(stream, '/', 2) || '/' || split_part(stream, '/', 3) AS type,
                 split_part(stream, '/', 4) AS namespace, split_part(split_part(stream, '/', 5), '#', 1) AS name, content
          FROM entries OFFSET 0) objects,
         jsonb_each(content::jsonb) told (id, places), jsonb_array_elements(places) entry
    UNION ALL
    SELECT old.* FROM entries CROSS JOIN LATERAL (
      SELECT ctid, type, index, value, namespace, place, name, key FROM resource_index
      WHERE key = split_part(substr(stream, 10), '#', 1)
        AND array_position(ARRAY(SELECT json_object_keys(content::json)), index) IS NOT NULL OFFSET 0) old
  ) wanted_and_stored WINDOW same AS (PARTITION BY value, name, index, place, namespace, type)
), resource_left AS (
  DELETE FROM resource_index WHERE ctid = ANY (ARRAY(SELECT stored_at FROM resource_entries WHERE stored = copies))
), resource_entered AS (
  INSERT INTO resource_index (type, index, value, namespace, place, name, key)
  SELECT type, index, value, namespace, place, name, key FROM resource_entries WHERE stored = 0
  ON CONFLICT DO NOTHING
))sql";

/// "" when only the server's own fields differ.
std::string first_difference(const std::string& one, const std::string& other) {
  const auto a = parse_json(one), b = parse_json(other);
  if (!std::holds_alternative<JsonValue>(a) || !std::holds_alternative<JsonValue>(b)) return "";
  const auto changes = object_changes(std::get<JsonValue>(a), std::get<JsonValue>(b));
  return changes.empty() ? "" : changes.front().pointer;
}

}  // namespace

JsonValue read_stored(std::string_view text, const std::string& what) {
  auto read = parse_json(text);
  if (const auto* fault = std::get_if<JsonFault>(&read))
    throw CorruptLog(what + " cannot be read: " + fault->message);
  return std::get<JsonValue>(std::move(read));
}

StreamKind resource_streams(std::vector<Definition> in_code) {
  StreamKind kind;
  kind.stream_prefix = kResourceStreamPrefix;
  kind.event_types = {kResourceCreated, kResourceUpdated, kResourceDeletionRequested,
                      kResourceRemoved, kResourceEvicted};
  kind.project = {"resources", kFoldVersion, kRows, kOntoOlder, kUpdate};
  kind.totals = {"resource_types", kTotals, kTotalsAgain};
  kind.index = {"resource_index", kIndex, [in_code = std::move(in_code)](Connection& connection) {
                  return index_maker(connection, in_code);
                }};
  kind.difference = first_difference;
  kind.history = resource_history();
  return kind;
}

}  // namespace writ
