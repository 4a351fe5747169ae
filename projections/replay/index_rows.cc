#include "projections/replay/index_rows.h"

#include <algorithm>
#include "events/database/array_literal.h"
#include "events/database/first_bytes.h"
#include "projections/replay/fold_of_streams.h"
#include "projections/replay/key_range.h"

namespace writ {
namespace {

constexpr char kMostKeys[] = "500";
constexpr char kMaxIndexedBytes[] = "4194304";

std::string compare_sql(const KindIndex& index) {
  return "WITH live AS MATERIALIZED (SELECT * FROM writ." + index.name + " WHERE key > $1 AND " +
         key_up_to(index.name, "$3", "$2") +
         " AND index = ANY ($4::text[]))"
         " SELECT key, index, what FROM ("
         "SELECT *, 'a row is missing' AS what FROM (TABLE pg_temp." +
         index.name +
         " EXCEPT TABLE live) missing"
         " UNION ALL SELECT *, 'a row differs from the log' FROM (TABLE live EXCEPT TABLE"
         " pg_temp." +
         index.name + ") wrong) different ORDER BY key, index, what DESC LIMIT 1";
}

}  // namespace

void write_entries(Connection& connection, const KindIndex& index,
                   const std::map<std::string, std::string>& entries) {
  if (entries.empty()) return;
  ArrayLiteral streams, contents;
  for (const auto& [stream, content] : entries) {
    streams.add(stream);
    contents.add(content);
  }
  connection.exec_params(
      "WITH entries AS (SELECT * FROM unnest($1::text[], $2::text[]) e (stream, content))" +
          index.sql + " SELECT",
      {std::move(streams).take(), std::move(contents).take()});
}

std::size_t count_entries(const std::string& content) {
  return static_cast<std::size_t>(std::ranges::count(content, '['));
}

Position begin_index_step(Connection& connection, const StreamKind& kind) {
  // Tables first, as everyone does who locks both. An append that waits for the head would not see
  // the new rows; the new epoch makes it begin again.
  return {
      connection
          .exec(
              "BEGIN; LOCK TABLE " + kind.project->name + " IN ACCESS SHARE MODE; LOCK TABLE " +
              kind.index->name +
              " IN ROW EXCLUSIVE MODE; UPDATE log_head SET epoch = epoch + 1 RETURNING position")[0]
                                                                                                 [0]
          .as<std::int64_t>()};
}

KeyPiece index_next_keys(Connection& connection, const StreamKind& kind, const IndexMaker& maker,
                         const std::string& prefix, const std::string& after) {
  std::string rows = "SELECT key, data::text AS payload, bytes FROM writ." + kind.project->name +
                     " WHERE key > $1";
  std::vector<std::string> params = {std::max(after, prefix)};
  if (!prefix.empty()) {
    rows += " AND key < $2";
    params.push_back(end_of_prefix(prefix));
  }
  rows += std::string(" ORDER BY key LIMIT ") + kMostKeys;
  const pqxx::result found =
      connection.exec_params(first_bytes(rows, "bytes", "key", kMaxIndexedBytes), params);
  std::map<std::string, std::string> entries;
  KeyPiece piece{after, found.empty(), 0, {}};
  std::size_t count = 0;
  for (const pqxx::row& row : found) {
    if (count >= kMaxEntriesPerStep) break;
    piece.last = row[0].c_str();
    ++piece.rows;
    const std::string stream = kind.stream_prefix + row[0].c_str();
    std::string content = maker.entries(stream, row[1].c_str());
    if (content == "{}") continue;
    count += count_entries(content);
    entries[stream] = std::move(content);
    piece.entered.emplace_back(row[0].c_str());
  }
  write_entries(connection, *kind.index, entries);
  return piece;
}

IndexCheck::IndexCheck(Connection& connection, const StreamKind& kind)
    : connection_(connection), kind_(kind) {
  const std::string& table = kind_.index->name;
  connection_.exec("SET search_path = pg_temp, writ; CREATE TEMPORARY TABLE IF NOT EXISTS " +
                   table + " (LIKE writ." + table + ") ON COMMIT DELETE ROWS");
}

IndexCheck::Piece IndexCheck::check(const std::string& after) {
  connection_.exec("BEGIN ISOLATION LEVEL REPEATABLE READ; SET LOCAL synchronous_commit = off");
  const IndexMaker maker = kind_.index->maker(connection_);
  Piece piece{index_next_keys(connection_, kind_, maker, "", after), "", maker.left_out};
  const pqxx::result different =
      connection_.exec_params(compare_sql(*kind_.index),
                              {after, piece.end ? "t" : "f", piece.last, text_array(maker.made)});
  if (!different.empty())
    piece.difference = kind_.index->name + " of " + different[0][0].c_str() + ", " +
                       different[0][1].c_str() + ": " + different[0][2].c_str();
  connection_.exec("COMMIT");
  return piece;
}

}  // namespace writ
