#include "events/database/libpq_error.h"

#include <libpq-fe.h>

namespace writ {

// libpqxx 6.4 and 7 have no accessor for the handle. An explicit instantiation may name a private
// member, so a version that renames it fails at compile time.
const PGconn* libpq_handle(const pqxx::connection& connection);

template <auto Member>
struct LibpqHandle {
  friend const PGconn* libpq_handle(const pqxx::connection& connection) {
    return connection.*Member;
  }
};
template struct LibpqHandle<&pqxx::connection::m_conn>;

std::string libpq_error(const pqxx::connection& connection) {
  return PQerrorMessage(libpq_handle(connection));
}

}  // namespace writ
