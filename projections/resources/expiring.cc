#include "projections/resources/expiring.h"

#include "events/database/first_bytes.h"

namespace writ {
namespace {

constexpr char kInsertExpiring[] = R"sql(
INSERT INTO expiring_objects AS stored
VALUES ($1, $2, $3, $4, (extract(epoch FROM now()) * 1000000)::bigint, now() + $5::interval)
ON CONFLICT (type, namespace, name) DO UPDATE
SET data = excluded.data, version = greatest(excluded.version, stored.version + 1), expires_at = excluded.expires_at
WHERE stored.expires_at <= now() RETURNING version)sql";

constexpr char kUpdateExpiring[] = R"sql(
UPDATE expiring_objects
SET data = $4, version = greatest((extract(epoch FROM now()) * 1000000)::bigint, version + 1),
    expires_at = CASE WHEN $5::interval > '0' THEN now() + $5::interval ELSE '-infinity' END
WHERE (type, namespace, name, version) = ($1, $2, $3, $6::bigint) AND expires_at > now() RETURNING version)sql";

constexpr char kListExpiring[] = R"sql(
SELECT namespace, name, data, version FROM expiring_objects
WHERE type = $1 AND (namespace, name) > ($2, $3) AND namespace BETWEEN $4 AND $5 AND expires_at > now()
ORDER BY namespace, name LIMIT 500)sql";

constexpr char kSweepExpired[] = R"sql(
DELETE FROM expiring_objects WHERE expires_at <= now() AND ctid = ANY (ARRAY(
  SELECT ctid FROM expiring_objects WHERE expires_at <= now() LIMIT 5000 FOR UPDATE SKIP LOCKED)) RETURNING 1)sql";

}  // namespace

ExpiringRow read_expiring(Connection& connection, const ExpiringKey& key) {
  const pqxx::result rows = connection.exec_params(
      "SELECT data, version FROM expiring_objects WHERE (type, namespace, name) = ($1, $2, $3) AND "
      "expires_at > now()",
      {key.type, key.name_space, key.name});
  if (rows.empty()) return {key};
  return {key, rows[0][0].c_str(), rows[0][1].as<std::int64_t>()};
}

std::vector<ExpiringRow> list_expiring(Connection& connection, const ExpiringKey& after,
                                       const std::string& name_space) {
  static const std::string sql =
      first_bytes(kListExpiring, "octet_length(data)", "namespace, name", "1048576");
  std::vector<ExpiringRow> rows;
  for (const auto& row :
       connection.exec_params(sql, {after.type, after.name_space, after.name, name_space,
                                    name_space.empty() ? "~" : name_space}))
    rows.push_back(
        {{after.type, row[0].c_str(), row[1].c_str()}, row[2].c_str(), row[3].as<std::int64_t>()});
  return rows;
}

std::size_t count_expiring(Connection& connection, const ExpiringKey& key) {
  const pqxx::result rows = connection.exec_params(
      "SELECT count(*) FROM expiring_objects WHERE type = $1 AND namespace = $2 AND expires_at > "
      "now()",
      {key.type, key.name_space});
  return rows[0][0].as<std::size_t>();
}

std::optional<std::int64_t> swap_expiring(Connection& connection, const ExpiringRow& row,
                                          std::chrono::seconds lifetime) {
  std::vector<std::string> arguments = {row.key.type, row.key.name_space, row.key.name, row.data,
                                        std::to_string(lifetime.count()) + " seconds"};
  if (row.version != 0) arguments.push_back(std::to_string(row.version));
  const pqxx::result rows =
      connection.exec_params(row.version == 0 ? kInsertExpiring : kUpdateExpiring, arguments);
  if (rows.empty()) return std::nullopt;
  return rows[0][0].as<std::int64_t>();
}

void sweep_expired(Connection& connection) {
  while (!connection.exec(kSweepExpired).empty()) {
  }
}

}  // namespace writ
