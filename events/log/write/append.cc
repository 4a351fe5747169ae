#include "events/log/write/append.h"

#include <algorithm>
#include <map>
#include <unordered_map>

#include "events/database/binary_values.h"
#include "events/proof/tiles.h"

namespace writ {
namespace {

// The head moves only if it is where the caller expects it, and everything else is written only if
// the head moved. The time is hashed, so the database cannot fill it in. It must be near the
// database's clock, or equal the last event's time while the database's clock is behind that.
constexpr char kMoveHead[] = R"sql(
WITH moved AS (
  UPDATE log_head SET position = $head::bigint, tree_size = $head, recorded_at = $time::timestamptz,
                      root = $root::bytea, frontier = $frontier::bytea,
                      fence = CASE WHEN fence IS NOT NULL OR $min_program::bigint > 0 THEN $head END
  WHERE position = $old_head::bigint AND epoch = $epoch::bigint AND root = $old_root::bytea
    AND ($locked::boolean OR abs(extract(epoch FROM clock_timestamp() - $time::timestamptz)) < 1
         OR $time = recorded_at AND $time > clock_timestamp()))sql";

// Only the streams' state is known to be current at this position, not what was looked up before.
constexpr char kNoKeyIsKnown[] = R"sql(
    AND NOT EXISTS (SELECT FROM unnest($key_actors::text[], $keys::text[]) AS k (actor, key)
                    JOIN commands c ON c.actor = k.actor AND c.idempotency_key = k.key))sql";

// The ORDER BY keeps a plan that was made for an empty table on the index.
constexpr char kStreamsAreAbsent[] = R"sql(
    AND NOT EXISTS (SELECT FROM unnest($absent::text[]) AS a (stream)
                    CROSS JOIN LATERAL (SELECT FROM events WHERE events.stream = a.stream
                                        ORDER BY events.version DESC LIMIT 1) e))sql";

constexpr char kEvents[] = R"sql(
  RETURNING log_head.position AS head
), batch AS (
  SELECT b.* FROM moved, unnest(
    $positions::bigint[], $streams::text[], $versions::bigint[], $types::text[], $actors::text[],
    $reasons::text[], $request_ids::text[], $command_ids::uuid[], $payloads::text[], $salts::bytea[],
    $envelopes::text[], $leaf_hashes::bytea[], $firsts::bigint[])
    AS b (position, stream, version, type, actor, reason, request_id, command_id,
          payload, payload_salt, envelope, leaf_hash, first))sql";

// The same for at most one event: a tenth faster.
constexpr char kOneEvent[] = R"sql(
  RETURNING log_head.position AS head
), batch AS NOT MATERIALIZED (
  SELECT ($positions::bigint[])[1] AS position, ($streams::text[])[1] AS stream,
         ($versions::bigint[])[1] AS version, ($types::text[])[1] AS type, ($actors::text[])[1] AS actor,
         ($reasons::text[])[1] AS reason, ($request_ids::text[])[1] AS request_id,
         ($command_ids::uuid[])[1] AS command_id, ($payloads::text[])[1] AS payload,
         ($salts::bytea[])[1] AS payload_salt, ($envelopes::text[])[1] AS envelope,
         ($leaf_hashes::bytea[])[1] AS leaf_hash, ($firsts::bigint[])[1] AS first
  FROM moved WHERE cardinality($positions) > 0)sql";

constexpr char kInsert[] = R"sql(
), appended AS (
  INSERT INTO events (position, stream, version, type, actor, reason, request_id, command_id, payload,
                      payload_salt, envelope, leaf_hash, recorded_at)
  SELECT position, stream, version, type, actor, reason, request_id, command_id, payload, payload_salt,
         envelope, leaf_hash, $time FROM batch
), ends AS (
  SELECT stream, first AS first_position, $time AS first_recorded_at, position, version, type,
         $time AS recorded_at, payload FROM batch WHERE first > 0
))sql";

// The index of changed paths may be behind. Then it stays there, because whoever fills the gap must
// start where it begins. All other read models are always at the head.
constexpr char kIndexPaths[] = R"sql(, step AS (
  UPDATE projections SET position = $head FROM moved
  WHERE name = 'changed_paths' AND projections.position = $old_head AND $has_paths::boolean RETURNING name
), paths AS (
  INSERT INTO changed_paths (path, position, stream)
  SELECT p.* FROM step, unnest($paths::text[], $path_positions::bigint[], $path_streams::text[]) p
))sql";

// Index entries that the kinds' own code computed.
constexpr char kEntries[] = R"sql(, entries AS (
  SELECT e.* FROM moved, unnest($entry_streams::text[], $entries::text[]) e (stream, content)
))sql";

constexpr char kRemember[] = R"sql(, remembered AS (
  INSERT INTO commands (actor, idempotency_key, command_id, fingerprint, first_position, last_position,
                        created_at)
  SELECT k.*, $time FROM moved, unnest($key_actors, $keys, $key_command_ids::uuid[], $fingerprints::bytea[],
                                       $key_firsts::bigint[], $key_lasts::bigint[]) k
))sql";

constexpr char kNotify[] = R"sql(
SELECT CASE WHEN $notify::boolean THEN pg_notify('writ_log', head::text) END,
       CASE WHEN $min_program > 0 THEN raise_min_program($min_program::integer) END
FROM moved)sql";

using Of = BinaryArray::Of;

void add_events(BinaryParams& params, std::span<const EventRow> rows) {
  BinaryArray positions(Of::kBigint), streams(Of::kText), versions(Of::kBigint), types(Of::kText),
      actors(Of::kText), reasons(Of::kText), requests(Of::kText), command_ids(Of::kUuid),
      payloads(Of::kText), salts(Of::kBytea), envelopes(Of::kText), hashes(Of::kBytea),
      firsts(Of::kBigint);
  struct Ends {
    Position first, last;
  };
  std::unordered_map<std::string_view, Ends> ends;
  for (const EventRow& row : rows)
    ends.try_emplace(row.stream.value, Ends{row.state->position, {}}).first->second.last =
        row.state->position;
  for (const EventRow& row : rows) {
    const StreamState& state = *row.state;
    const Ends& of_stream = ends[row.stream.value];
    positions.add(state.position.value);
    streams.add(row.stream.value);
    versions.add(state.version.value);
    types.add(row.type);
    actors.add(state.actor);
    reasons.add(row.reason);
    requests.add(row.command->request_id);
    command_ids.add(binary_uuid(row.command_id));
    payloads.add(state.payload);
    salts.add(row.salt);
    envelopes.add(row.envelope);
    hashes.add(bytes_of(state.leaf_hash));
    firsts.add(of_stream.last == state.position ? of_stream.first.value : 0);
  }
  params.add("positions", positions.take());
  params.add("streams", streams.take());
  params.add("versions", versions.take());
  params.add("types", types.take());
  params.add("actors", actors.take());
  params.add("reasons", reasons.take());
  params.add("request_ids", requests.take());
  params.add("command_ids", command_ids.take());
  params.add("payloads", payloads.take());
  params.add("salts", salts.take());
  params.add("envelopes", envelopes.take());
  params.add("leaf_hashes", hashes.take());
  params.add("firsts", firsts.take());
}

void add_head(BinaryParams& params, const Append& what, const AppendPoint& after) {
  params.add("old_head", binary(what.before.position.value));
  params.add("epoch", binary(what.before.epoch));
  params.add("old_root", bytes_of(what.before.tree.root()));
  params.add("head", binary(after.position.value));
  params.add("time", binary(after.recorded_at));
  params.add("root", bytes_of(after.tree.root()));
  params.add("frontier", after.tree.bytes());
  params.add("locked", binary(what.locked));
  params.add("notify", binary(what.notify));
}

void add_paths(BinaryParams& params, std::span<const EventRow> rows) {
  BinaryArray paths(Of::kText), positions(Of::kBigint), streams(Of::kText);
  for (const EventRow& row : rows)
    for (const std::string& path : row.changed_paths.value_or(std::vector<std::string>())) {
      paths.add(path);
      positions.add(row.state->position.value);
      streams.add(row.stream.value);
    }
  params.add("paths", paths.take());
  params.add("path_positions", positions.take());
  params.add("path_streams", streams.take());
  // Otherwise the index stays behind, and whoever fills the gap finds out what changed.
  params.add("has_paths", binary(std::ranges::all_of(rows, [](const EventRow& row) {
               return row.changed_paths.has_value();
             })));
}

/// The index entries of each stream, from its last event that has some.
void add_entries(BinaryParams& params, std::span<const EventRow> rows) {
  std::map<std::string_view, std::string_view> last;
  for (const EventRow& row : rows)
    for (const auto& [stream, content] : row.index_entries) last[stream] = content;
  BinaryArray streams(Of::kText), contents(Of::kText);
  for (const auto& [stream, content] : last) {
    streams.add(stream);
    contents.add(content);
  }
  params.add("entry_streams", streams.take());
  params.add("entries", contents.take());
}

void add_keys(BinaryParams& params, std::span<const KeyRow> rows) {
  BinaryArray actors(Of::kText), keys(Of::kText), command_ids(Of::kUuid), fingerprints(Of::kBytea),
      firsts(Of::kBigint), lasts(Of::kBigint);
  for (const KeyRow& row : rows) {
    actors.add(row.command->actor);
    keys.add(row.command->idempotency_key);
    command_ids.add(binary_uuid(row.command_id));
    fingerprints.add(row.command->fingerprint);
    firsts.add(row.first.value);
    lasts.add(row.last.value);
  }
  params.add("key_actors", actors.take());
  params.add("keys", keys.take());
  params.add("key_command_ids", command_ids.take());
  params.add("fingerprints", fingerprints.take());
  params.add("key_firsts", firsts.take());
  params.add("key_lasts", lasts.take());
}

void add_absent(BinaryParams& params, std::span<const std::string> streams) {
  BinaryArray absent(Of::kText);
  for (const std::string& stream : streams) absent.add(stream);
  params.add("absent", absent.take());
}

AppendForm form_of(const std::vector<StreamKind>& kinds, const Append& what) {
  AppendForm form{Projector(kinds), what.events.size() > 1, !what.keys.empty()};
  form.absent = !what.absent.empty();
  for (const EventRow& row : what.events) {
    for (const auto& [stream, content] : row.index_entries)
      form.projector.add_index_entries(stream);
    const StreamKind* const kind = find_kind(kinds, row.stream.value);
    if (kind == nullptr) continue;
    form.projector.add_event(*kind);
    const auto& by_type = kind->min_program_by_type;
    form.min_program = std::max({form.min_program, kind->min_program,
                                 by_type.contains(row.type) ? by_type.at(row.type) : 0});
  }
  return form;
}

bool run(Connection& connection, const Append& what, const AppendPoint& after,
         const AppendForm& form) {
  BinaryParams params;
  add_events(params, what.events);
  add_head(params, what, after);
  add_paths(params, what.events);
  params.add("min_program", binary(std::int64_t{form.min_program}));
  if (form.projector.has_index_entries()) add_entries(params, what.events);
  if (form.keys) add_keys(params, what.keys);
  if (form.absent) add_absent(params, what.absent);
  const std::string name = form.projector.name() + (form.many_events ? " many" : "") +
                           (form.keys ? " keyed" : "") + (form.absent ? " absent" : "") + " append";
  if (!connection.has_statement(name)) connection.prepare(name, params.numbered(append_sql(form)));
  return !connection.exec_prepared(name, params.all()).empty();
}

}  // namespace

std::string append_sql(const AppendForm& form) {
  std::string sql = kMoveHead;
  if (form.keys) sql += kNoKeyIsKnown;
  if (form.absent) sql += kStreamsAreAbsent;
  sql += form.many_events ? kEvents : kOneEvent;
  sql += kInsert;
  if (form.projector.has_index_entries()) sql += kEntries;
  sql += form.projector.sql() + kIndexPaths;
  if (form.keys) sql += kRemember;
  return sql + kNotify;
}

bool append(Connection& connection, const std::vector<StreamKind>& kinds, const Append& what,
            AppendPoint& after) {
  after = what.before;
  after.position.value += static_cast<std::int64_t>(what.events.size());
  // A command with only an idempotency key does not change the log.
  if (!what.events.empty()) after.recorded_at = what.recorded_at;
  if (!what.events.empty()) after.leaf = what.events.back().state->leaf_hash;
  std::string fill;
  for (const EventRow& row : what.events)
    after.tree.append(row.state->leaf_hash, [&](const TreeNode& node, const Digest& hash) {
      if (const auto tile = tile_completed_by(node)) fill += fill_tile_sql(*tile, hash);
    });
  const bool alone = !what.locked && !fill.empty();
  if (alone) connection.exec("BEGIN");
  const bool appended = run(connection, what, after, form_of(kinds, what));
  if (!appended) fill.clear();
  if (alone) fill += "COMMIT";
  if (!fill.empty()) connection.exec(fill);
  return appended;
}

void try_append(Connection& connection, const std::vector<StreamKind>& kinds) {
  // PostgreSQL checks rights and whether it may write before it looks for rows. No row matches this
  // head, so an idle service writes no WAL.
  AppendPoint nowhere;
  nowhere.position.value = -1;
  AppendForm form{Projector(kinds), true};
  form.projector.add_all();
  run(connection, {{}, {}, nowhere, {}, true, false}, nowhere, form);
}

}  // namespace writ
