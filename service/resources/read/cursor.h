#pragma once

#include <chrono>
#include <string>
#include <string_view>

#include "events/types.h"
#include "projections/resources/list.h"

namespace writ {

/// The place where the next page of a list begins. Clients get it as a signed text, and send it
/// back.
struct PageCursor {
  std::chrono::sys_seconds begun;  ///< When the first page was read.
  Position at;                     ///< The moment that the first page was of.
  ListPlace after;                 ///< Behind this one.
  ListPlace until;                 ///< The last one of a live walk.
};

/// `query` has everything that the pages have in common.
std::string cursor_text(const PageCursor& cursor, std::string_view query, std::string_view key);

/// Throws ResourceError for a text that was not made with this query and key.
PageCursor read_cursor(std::string_view text, std::string_view query, std::string_view key);

}  // namespace writ
