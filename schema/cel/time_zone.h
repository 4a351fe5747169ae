#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

namespace writ::cel {

/// How many seconds clocks are ahead of UTC for `UTC` and offsets such as `-02:30`. Nothing for
/// other texts.
std::optional<std::int64_t> parse_offset(std::string_view zone);

/// The same for a named zone at a time. `file` is the content of a file of the IANA database (RFC
/// 8536), version 2 or later; after the last change in the file, that one stays in force. Nothing
/// when the file is damaged.
std::optional<std::int64_t> zone_offset(std::string_view file, std::int64_t seconds);

}  // namespace writ::cel
