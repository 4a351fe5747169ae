#include "projections/access/principals.h"

namespace writ {
namespace {

constexpr std::size_t kPrincipalsPerQuery = 500;

// The `+ 0` keeps PostgreSQL from walking the whole log in position order.
constexpr char kFirstPrincipal[] = R"sql(
  SELECT coalesce(min(position + 0), 0) FROM events WHERE stream > $1 AND stream < 'policy/principal0')sql";

constexpr char kLogProgress[] = R"sql(
  SELECT h.position, (SELECT encode(leaf_hash, 'hex') FROM events WHERE position = h.position),
         (SELECT encode(leaf_hash, 'hex') FROM events WHERE position = $1::bigint)
  FROM log_head h)sql";

constexpr char kChangedPrincipals[] = R"sql(
  SELECT stream, (SELECT payload FROM events WHERE position = newest)
  FROM (SELECT stream, max(position) AS newest FROM events
        WHERE stream > $1 AND stream < 'policy/principal0' AND position > $2::bigint AND position <= $3::bigint
        GROUP BY stream ORDER BY stream LIMIT $4) changed
  ORDER BY stream)sql";

constexpr char kPrincipalsGranted[] = R"sql(
  SELECT data ->> 'id' FROM policies
  WHERE key > 'principal/' AND key < 'principal0'
    AND data -> 'grants' @> jsonb_build_array(jsonb_build_object('role', $1::text, 'scope', $2::text))
  ORDER BY key)sql";

constexpr char kTokensNamed[] = R"sql(
  SELECT data ->> 'id' FROM policies
  WHERE (key > 'principal/file:' AND key < 'principal/file;' OR key = 'principal/machine:' || $1::text)
    AND data ->> 'name' = $1::text AND data #> '{token,revoked}' IS NULL
  ORDER BY key)sql";

std::vector<std::string> principal_ids(const LookupRows& rows) {
  std::vector<std::string> ids;
  for (const auto& row : rows) ids.push_back(*row[0]);
  return ids;
}

}  // namespace

Position first_principal_position(Connection& connection) {
  return {std::stoll(*look_up(connection, kFirstPrincipal, {kPrincipalStreamPrefix}).at(0)[0])};
}

LogProgress read_progress(Connection& connection, const LogMark& since) {
  const LookupRows rows = look_up(connection, kLogProgress, {std::to_string(since.position.value)});
  const auto& row = rows.at(0);
  return {{{std::stoll(*row[0])}, row[1].value_or("")}, row[2].value_or("") == since.leaf};
}

void read_changed_principals(Connection& connection, Position after, Position head,
                             const std::function<void(const std::string&)>& take) {
  for (std::string stream = kPrincipalStreamPrefix;;) {
    const LookupRows rows =
        look_up(connection, kChangedPrincipals,
                {stream, std::to_string(after.value), std::to_string(head.value),
                 std::to_string(kPrincipalsPerQuery)});
    for (const auto& row : rows)
      if (row[1]) take(*row[1]);
    if (rows.size() < kPrincipalsPerQuery) return;
    stream = *rows.back()[0];
  }
}

std::vector<std::string> principals_granted(Reader& reader, const std::string& role,
                                            const std::string& scope) {
  return principal_ids(reader.query(kPrincipalsGranted, {role, scope}));
}

std::vector<std::string> tokens_named(Reader& reader, const std::string& name) {
  return principal_ids(reader.query(kTokensNamed, {name}));
}

}  // namespace writ
