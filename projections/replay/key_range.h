#pragma once

#include <string>

namespace writ {

/// SQL for `key <= last`, or for any key if `unbounded`. With OR, a generic plan would scan to the
/// end of the table for every chunk.
inline std::string key_up_to(const std::string& table, const std::string& last,
                             const std::string& unbounded) {
  return "key <= CASE WHEN " + unbounded + "::boolean THEN (SELECT max(key) FROM writ." + table +
         ") ELSE " + last + "::text END";
}

}  // namespace writ
