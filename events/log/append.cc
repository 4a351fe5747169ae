#include "events/log/append.h"

#include <algorithm>
#include <map>
#include <stdexcept>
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
  UPDATE log_head SET position = $17::bigint, tree_size = $17::bigint, recorded_at = $18::timestamptz,
                      root = $19::bytea, frontier = $20::bytea
  WHERE position = $14::bigint AND epoch = $15::bigint AND root = $16::bytea
    AND ($21::boolean OR abs(extract(epoch FROM clock_timestamp() - $18::timestamptz)) < 1
         OR $18 = recorded_at AND $18 > clock_timestamp()))sql";

// Only the streams' state is known to be current at this position, not what was looked up before.
constexpr char kNoKeyIsKnown[] = R"sql(
    AND NOT EXISTS (SELECT FROM unnest($k1::text[], $k2::text[]) AS k (actor, key)
                    JOIN commands c ON c.actor = k.actor AND c.idempotency_key = k.key))sql";

constexpr char kEvents[] = R"sql(
  RETURNING log_head.position AS head
), batch AS (
  SELECT b.* FROM moved, unnest(
    $1::bigint[], $2::text[], $3::bigint[], $4::text[], $5::text[], $6::text[], $7::text[], $8::uuid[],
    $9::text[], $10::bytea[], $11::text[], $12::bytea[], $13::bigint[])
    AS b (position, stream, version, type, actor, reason, request_id, command_id,
          payload, payload_salt, envelope, leaf_hash, first))sql";

// The same for at most one event: a tenth faster.
constexpr char kOneEvent[] = R"sql(
  RETURNING log_head.position AS head
), batch AS NOT MATERIALIZED (
  SELECT ($1::bigint[])[1] AS position, ($2::text[])[1] AS stream, ($3::bigint[])[1] AS version,
         ($4::text[])[1] AS type, ($5::text[])[1] AS actor, ($6::text[])[1] AS reason,
         ($7::text[])[1] AS request_id, ($8::uuid[])[1] AS command_id, ($9::text[])[1] AS payload,
         ($10::bytea[])[1] AS payload_salt, ($11::text[])[1] AS envelope,
         ($12::bytea[])[1] AS leaf_hash, ($13::bigint[])[1] AS first
  FROM moved WHERE cardinality($1::bigint[]) > 0)sql";

constexpr char kInsert[] = R"sql(
), appended AS (
  INSERT INTO events (position, stream, version, type, actor, reason, request_id, command_id, payload,
                      payload_salt, envelope, leaf_hash, recorded_at)
  SELECT position, stream, version, type, actor, reason, request_id, command_id, payload, payload_salt,
         envelope, leaf_hash, $18::timestamptz FROM batch
), ends AS (
  SELECT stream, first AS first_position, $18::timestamptz AS first_recorded_at, position, version, type,
         $18::timestamptz AS recorded_at, payload FROM batch WHERE first > 0
))sql";

// The index of changed paths may be behind. Then it stays there, because whoever fills the gap must
// start where it begins. All other read models are always at the head.
constexpr char kIndexPaths[] = R"sql(, step AS (
  UPDATE projections SET position = $17::bigint FROM moved
  WHERE name = 'changed_paths' AND projections.position = $14::bigint AND $26::boolean RETURNING name
), paths AS (
  INSERT INTO changed_paths (path, position, stream)
  SELECT p.* FROM step, unnest($23::text[], $24::bigint[], $25::text[]) p
))sql";

// Index entries that the kinds' own code computed.
constexpr char kEntries[] = R"sql(, entries AS (
  SELECT e.* FROM moved, unnest($27::text[], $28::text[]) e (stream, content)
))sql";

constexpr char kRemember[] = R"sql(, remembered AS (
  INSERT INTO commands (actor, idempotency_key, command_id, fingerprint, first_position, last_position,
                        created_at)
  SELECT k.*, $18::timestamptz
  FROM moved, unnest($k1::text[], $k2::text[], $k3::uuid[], $k4::bytea[], $k5::bigint[], $k6::bigint[]) k
))sql";

// While somebody holds a snapshot, the index has an entry for many old versions of a row, the
// newest mostly last. ON CONFLICT would look at all of them, so a row that exists is found by its
// place. Nobody else can change it meanwhile: the head of the log has moved.
constexpr char kUpdateOrInsert[] = R"sql(, newer_$table AS (
  SELECT ends.*, (SELECT ctid FROM $table
                  WHERE key >= substr(stream, length('$prefix') + 1) AND key <= substr(stream, length('$prefix') + 1)
                  ORDER BY key DESC LIMIT 1) AS place
  FROM ends WHERE starts_with(stream, '$prefix')
), updated_$table AS (
  $update FROM newer_$table newer WHERE $table.ctid = place
), first_$table AS (
  SELECT * FROM newer_$table WHERE place IS NULL
), fold_$table AS (
  $insert first_$table
))sql";

constexpr char kNotify[] =
    "\nSELECT CASE WHEN $22::boolean THEN pg_notify('writ_log', head::text) END FROM moved";

/// What one statement writes: a single settings change must not pay for what others need.
struct Form {
  std::uint64_t kinds = 0;    ///< A bit for each, by its place in the list: those with events.
  std::uint64_t indexes = 0;  ///< The same: those with entries for their index.
  bool keys = false;
  bool one_event = false;  ///< At most one.

  bool has(const std::uint64_t& set, std::size_t place) const { return (set >> place & 1) != 0; }
  std::string name() const {
    return std::to_string(kinds) + ' ' + std::to_string(indexes) + (one_event ? "" : " many") +
           (keys ? " keyed" : "") + " append";
  }
};

/// Everything that one statement can write, except keys.
Form whole_form(const std::vector<StreamKind>& kinds) {
  Form form;
  for (std::size_t i = 0; i < kinds.size(); ++i) {
    if (kinds[i].project) form.kinds |= std::uint64_t{1} << i;
    if (kinds[i].index) form.indexes |= std::uint64_t{1} << i;
  }
  return form;
}

void replace_all(std::string& text, const std::string& part, const std::string& by) {
  for (std::size_t at = text.find(part); at != std::string::npos; at = text.find(part, at))
    text.replace(at, part.size(), by);
}

std::string fold(const StreamKind& kind) {
  const InlineProjection& rows = *kind.project;
  if (rows.update_sql.empty())
    return ", fold_" + rows.name + " AS (" + rows.rows_sql + " ends" + rows.onto_sql + ")";
  std::string sql = kUpdateOrInsert;
  replace_all(sql, "$table", rows.name);
  replace_all(sql, "$prefix", kind.stream_prefix);
  replace_all(sql, "$update", rows.update_sql);
  replace_all(sql, "$insert", rows.rows_sql);
  return sql;
}

std::string statement(const std::vector<StreamKind>& kinds, const Form& form) {
  std::string sql = kMoveHead;
  if (form.keys) sql += kNoKeyIsKnown;
  sql += form.one_event ? kOneEvent : kEvents;
  sql += kInsert;
  if (form.indexes != 0) sql += kEntries;
  for (std::size_t i = 0; i < kinds.size(); ++i) {
    const StreamKind& kind = kinds[i];
    if (form.has(form.kinds, i)) {
      sql += fold(kind);
      if (kind.totals) sql += kind.totals->sql;
    }
    if (form.has(form.indexes, i)) sql += kind.index->sql;
  }
  sql += kIndexPaths;
  if (form.keys) sql += kRemember;
  sql += kNotify;
  // The keys' parameters, $k1 to $k6, come last.
  const int before_keys = form.indexes == 0 ? 26 : 28;
  for (int key = 1; key <= 6; ++key)
    replace_all(sql, "$k" + std::to_string(key), "$" + std::to_string(before_keys + key));
  return sql;
}

using Of = BinaryArray::Of;

void add_all(BinaryParams& params, std::initializer_list<const BinaryArray*> arrays) {
  for (const BinaryArray* array : arrays) params.add(array->take());
}

/// $1 to $13.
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
    actors.add(row.command->actor);
    reasons.add(row.command->reason);
    requests.add(row.command->request_id);
    command_ids.add(binary_uuid(row.command_id));
    payloads.add(state.payload);
    salts.add(row.salt);
    envelopes.add(row.envelope);
    hashes.add(bytes_of(state.leaf_hash));
    firsts.add(of_stream.last == state.position ? of_stream.first.value : 0);
  }
  add_all(params, {&positions, &streams, &versions, &types, &actors, &reasons, &requests,
                   &command_ids, &payloads, &salts, &envelopes, &hashes, &firsts});
}

/// $14 to $22.
void add_head(BinaryParams& params, const Append& what, const AppendPoint& after) {
  params.add(binary(what.before.position.value));
  params.add(binary(what.before.epoch));
  params.add(bytes_of(what.before.tree.root()));
  params.add(binary(after.position.value));
  params.add(binary(after.recorded_at));
  params.add(bytes_of(after.tree.root()));
  params.add(after.tree.bytes());
  params.add(binary(what.locked));
  params.add(binary(what.notify));
}

/// $23 to $26.
void add_paths(BinaryParams& params, std::span<const EventRow> rows) {
  BinaryArray paths(Of::kText), positions(Of::kBigint), streams(Of::kText);
  for (const EventRow& row : rows)
    for (const std::string& path : row.changed_paths.value_or(std::vector<std::string>())) {
      paths.add(path);
      positions.add(row.state->position.value);
      streams.add(row.stream.value);
    }
  add_all(params, {&paths, &positions, &streams});
  // Otherwise the index stays behind, and whoever fills the gap finds out what changed.
  params.add(binary(std::ranges::all_of(
      rows, [](const EventRow& row) { return row.changed_paths.has_value(); })));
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
  add_all(params, {&streams, &contents});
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
  add_all(params, {&actors, &keys, &command_ids, &fingerprints, &firsts, &lasts});
}

/// The kind whose index has entries of this stream.
std::uint64_t index_bit(const std::vector<StreamKind>& kinds, const std::string& stream) {
  const StreamKind* const kind = find_kind(kinds, stream);
  if (kind == nullptr || !kind->index)
    throw std::invalid_argument("no index has entries of " + stream);
  return std::uint64_t{1} << (kind - kinds.data());
}

Form form_of(const std::vector<StreamKind>& kinds, const Append& what) {
  Form form;
  form.keys = !what.keys.empty();
  form.one_event = what.events.size() <= 1;
  for (const EventRow& row : what.events) {
    const auto kind = std::ranges::find(kinds, row.command->kind, &StreamKind::name);
    const auto bit = std::uint64_t{1} << (kind - kinds.begin());
    if (kind->project) form.kinds |= bit;
    for (const auto& [stream, content] : row.index_entries)
      form.indexes |= index_bit(kinds, stream);
  }
  return form;
}

bool run(Connection& connection, const Append& what, const AppendPoint& after, const Form& form) {
  BinaryParams params;
  add_events(params, what.events);
  add_head(params, what, after);
  add_paths(params, what.events);
  if (form.indexes != 0) add_entries(params, what.events);
  if (form.keys) add_keys(params, what.keys);
  return !connection.exec_prepared(form.name(), params.all()).empty();
}

}  // namespace

std::vector<std::string> tables_of(const std::vector<StreamKind>& kinds) {
  std::vector<std::string> names = {"changed_paths"};
  for (const StreamKind& kind : kinds) {
    if (kind.project) names.push_back(kind.project->name);
    if (kind.totals) names.push_back(kind.totals->name);
    if (kind.index) names.push_back(kind.index->name);
  }
  return names;
}

std::string fold_of_log(const InlineProjection& projection, const std::string& first,
                        const std::string& last) {
  // An optimization fence: without it, a fold's condition on streams makes the planner scan the
  // index of all streams.
  return "WITH batch AS MATERIALIZED (SELECT position, stream, version, type, recorded_at, payload"
         " FROM events WHERE position BETWEEN " +
         first + " AND " + last +
         "), ends AS ("
         "SELECT DISTINCT ON (stream) *, min(position) OVER events_of_stream AS first_position,"
         " min(recorded_at) OVER events_of_stream AS first_recorded_at"
         " FROM batch WINDOW events_of_stream AS (PARTITION BY stream)"
         " ORDER BY stream, version DESC) " +
         projection.rows_sql + " ends" + projection.onto_sql;
}

void prepare_append(Connection& connection, const std::vector<StreamKind>& kinds) {
  const Form whole = whole_form(kinds);
  // All combinations of both; few are ever used.
  for (std::uint64_t some = whole.kinds;; some = (some - 1) & whole.kinds) {
    for (std::uint64_t indexed = whole.indexes;; indexed = (indexed - 1) & whole.indexes) {
      for (const bool keys : {false, true})
        for (const bool one_event : {false, true}) {
          const Form form{some, indexed, keys, one_event};
          connection.prepare(form.name(), statement(kinds, form));
        }
      if (indexed == 0) break;
    }
    if (some == 0) break;
  }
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
  run(connection, {{}, {}, nowhere, {}, true, false}, nowhere, whole_form(kinds));
}

}  // namespace writ
