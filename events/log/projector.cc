#include "events/log/projector.h"

#include <stdexcept>

#include "events/log/stream_kind.h"

namespace writ {
namespace {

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

}  // namespace

void Projector::add_event(const StreamKind& kind) {
  if (kind.project) tables_.set(static_cast<std::size_t>(&kind - kinds_.data()));
}

void Projector::add_index_entries(const std::string& stream) {
  const StreamKind* const kind = find_kind(kinds_, stream);
  if (kind == nullptr || !kind->index)
    throw std::invalid_argument("no index has entries of " + stream);
  indexes_.set(static_cast<std::size_t>(kind - kinds_.data()));
}

void Projector::add_all() {
  for (const StreamKind& kind : kinds_) {
    add_event(kind);
    if (kind.index) add_index_entries(kind.stream_prefix);
  }
}

std::string Projector::sql() const {
  std::string sql;
  for (std::size_t i = 0; i < kinds_.size(); ++i) {
    const StreamKind& kind = kinds_[i];
    if (tables_.test(i)) sql += fold(kind) + (kind.totals ? kind.totals->sql : "");
    if (indexes_.test(i) && kind.index) sql += kind.index->sql;
  }
  return sql;
}

std::string Projector::name() const {
  return std::to_string(tables_.to_ullong()) + ' ' + std::to_string(indexes_.to_ullong());
}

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

}  // namespace writ
