#pragma once

#include <pqxx/pqxx>
#include <string>

namespace writ {

/// All that libpq reported about the last call. When the database ends a session, libpqxx's
/// exception omits the reason, such as a PANIC over a full disk.
std::string libpq_error(const pqxx::connection& connection);

}  // namespace writ
