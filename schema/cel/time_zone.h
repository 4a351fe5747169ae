#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

namespace writ::cel {

/// Seconds east of UTC at a time, for an offset such as `-02:30` or a name in the system's IANA
/// database. Nothing for an unknown zone.
std::optional<std::int64_t> zone_offset(std::string_view zone, std::int64_t seconds);

}  // namespace writ::cel
