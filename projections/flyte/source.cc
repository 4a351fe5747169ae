#include "projections/flyte/source.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "events/database/array_literal.h"
#include "events/database/first_bytes.h"
#include "events/log/cache/state_query.h"
#include "events/log/log_events.h"
#include "events/log/read/history.h"
#include "projections/access/restore.h"
#include "projections/settings/guards.h"
#include "projections/settings/table.h"

namespace writ {
namespace {

constexpr std::size_t kMirrorPage = 256;
constexpr std::int64_t kMaxMirrorBacklog = 50'000;  // events; bounds the set of changed keys

constexpr char kMirrorEvents[] =
    "SELECT position, encode(leaf_hash, 'hex'), (extract(epoch FROM recorded_at) * "
    "1000000)::bigint,"
    " stream FROM events WHERE position >= $1 ORDER BY position LIMIT $2";

// `+ 0` keeps the planner on the index of streams and versions.
constexpr char kMirrorKeys[] = R"sql(
SELECT DISTINCT substr(e.stream, length(prefix) + 1) AS key FROM unnest($1::text[]) AS prefix
CROSS JOIN LATERAL (
  SELECT stream FROM events WHERE stream > prefix || $2 AND stream <= prefix || $3
    AND version = 1 AND position + 0 <= $4::bigint ORDER BY stream, version LIMIT $5) e
ORDER BY key LIMIT $5)sql";

constexpr char kMirrorScopes[] = R"sql(
SELECT r.version, r.payload AS record, g.version AS guard_version, g.payload AS guard, k.ord
FROM unnest($1::text[]) WITH ORDINALITY AS k (key, ord)
LEFT JOIN LATERAL (SELECT version, payload FROM events WHERE stream = $3 || k.key
                   AND position + 0 <= $2::bigint ORDER BY version DESC LIMIT 1) r ON true
LEFT JOIN LATERAL (SELECT version, payload FROM events WHERE stream = $4 || k.key
                   AND position + 0 <= $2::bigint ORDER BY version DESC LIMIT 1) g ON true)sql";

MirrorCursor mirror_cursor(const pqxx::row& row) {
  return {{row[0].as<std::int64_t>()},
          row[1].c_str(),
          Timestamp(std::chrono::microseconds(row[2].as<std::int64_t>()))};
}

/// Empty if there is no such event.
MirrorCursor mirror_cursor_at(Connection& connection, Position position) {
  if (position.value == 0) return {};
  const pqxx::result rows = connection.exec_prepared("mirror_events", position.value, 1);
  return rows.empty() ? MirrorCursor() : mirror_cursor(rows[0]);
}

}  // namespace

MirrorSource::MirrorSource(Connection& connection) : connection_(connection) {
  connection_.exec(std::string(kByIndex) + "SET enable_bitmapscan = off");
  connection_.prepare("mirror_events", kMirrorEvents);
  connection_.prepare(
      "mirror_scopes",
      first_bytes(kMirrorScopes,
                  "coalesce(octet_length(record), 0) + coalesce(octet_length(guard), 0)", "ord",
                  "1048576"));
}

MirrorCursor MirrorSource::head() {
  return mirror_cursor_at(connection_, read_head(connection_).position);
}

bool MirrorSource::continues(const MirrorCursor& cursor) {
  const RestoreState restore = read_restore_state(connection_);
  if (mirror_cursor_at(connection_, cursor.position).leaf_hash == cursor.leaf_hash) {
    if (restore.pending() && restore.restored > cursor.position) throw MirrorSuspended();
    return true;
  }
  // Positions of two timelines cannot be compared, and the backup may hold an old confirmation.
  if (restore.pending() || restore.confirmed_at <= cursor.recorded_at) throw MirrorSuspended();
  return false;
}

MirrorSource::Changes MirrorSource::changes_after(const MirrorCursor& cursor) {
  Changes changes{cursor};
  bool check_timeline = false;
  for (bool more = true; more && !changes.everything;) {
    const MirrorCursor from = changes.head;
    const pqxx::result rows =
        connection_.exec_prepared("mirror_events", from.position.value, kMirrorPage);
    for (const pqxx::row& row : rows) {
      changes.head = mirror_cursor(row);
      if (changes.head.position == from.position) continue;
      const std::string_view stream = row[3].c_str();
      if (stream.starts_with(kSettingsStreamPrefix)) {
        changes.keys.emplace(stream.substr(kSettingsStreamPrefix.size()));
      } else if (stream.starts_with(kGuardStreamPrefix)) {
        changes.keys.emplace(stream.substr(kGuardStreamPrefix.size()));
        changes.guard_keys.emplace(stream.substr(kGuardStreamPrefix.size()));
      } else if (stream == kLogStream || stream == kAccessStream) {
        check_timeline = true;
      }
    }
    const bool forked =
        from.position.value > 0 && (rows.empty() || rows[0][1].c_str() != from.leaf_hash);
    changes.everything =
        forked || changes.head.position.value - cursor.position.value > kMaxMirrorBacklog;
    more = static_cast<std::size_t>(rows.size()) == kMirrorPage;
  }
  if ((check_timeline || changes.everything) && !continues(cursor)) changes.everything = true;
  return changes;
}

std::vector<std::string> MirrorSource::keys(const ScopeRange& range, Position at,
                                            bool guards_only) {
  std::vector<std::string> prefixes{std::string(kGuardStreamPrefix)}, found;
  if (!guards_only) prefixes.emplace_back(kSettingsStreamPrefix);
  // Planned each time: the plan for a small log would fetch every version of each stream.
  for (const pqxx::row& row : connection_.exec_params(
           kMirrorKeys, {text_array(prefixes), range.after, range.last, std::to_string(at.value),
                         std::to_string(kMirrorPage)}))
    found.emplace_back(row[0].c_str());
  return found;
}

std::vector<MirrorSource::Stored> MirrorSource::read(std::span<const std::string> keys,
                                                     Position at) {
  ArrayLiteral names;
  // Room for a page of keys and their ancestors.
  for (const std::string& key : keys.first(std::min(keys.size(), 2 * kMirrorPage))) names.add(key);
  std::vector<Stored> scopes;
  for (const pqxx::row& row : connection_.exec_prepared(
           "mirror_scopes", std::move(names).take(), at.value, std::string(kSettingsStreamPrefix),
           std::string(kGuardStreamPrefix))) {
    Stored& scope = scopes.emplace_back();
    if (!row[0].is_null()) scope.version = row[0].as<std::int64_t>();
    if (!row[1].is_null()) scope.record = row[1].c_str();
    if (!row[3].is_null()) scope.guard = row[3].c_str();
    scope.erased = row[0].is_null() != row[1].is_null() || row[2].is_null() != row[3].is_null();
  }
  return scopes;
}

}  // namespace writ
