#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "events/database/connection.h"

namespace writ {

// The table of Leases and Events. An expired row counts as absent.

struct ExpiringKey {
  std::string type;  ///< INSTANCE/PLURAL
  std::string name_space, name;
};

struct ExpiringRow {
  ExpiringKey key;
  std::string data = {};
  std::int64_t version = 0;  ///< 0: there is none.
};

ExpiringRow read_expiring(Connection& connection, const ExpiringKey& key);

/// The next rows of a type after a key, about 1 MiB at most. `name_space` is "" for all.
std::vector<ExpiringRow> list_expiring(Connection& connection, const ExpiringKey& after,
                                       const std::string& name_space);

/// The rows in the type and namespace of `key`.
std::size_t count_expiring(Connection& connection, const ExpiringKey& key);

/// Compare-and-swap: stores the data if the row still has `row.version`, and returns its new
/// version. A lifetime of 0 deletes it.
std::optional<std::int64_t> swap_expiring(Connection& connection, const ExpiringRow& row,
                                          std::chrono::seconds lifetime);

void sweep_expired(Connection& connection);

}  // namespace writ
