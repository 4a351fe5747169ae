#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace writ {

/// A point in time, since 1970.
struct UnixTime {
  std::int64_t seconds = 0;
  std::int32_t nanos = 0;
};

/// Parses an RFC 3339 date-time such as `2024-02-29T12:00:00.5+01:00`, in either case. Digits
/// beyond nanoseconds are dropped. Leap seconds are rejected, as in Go and protobuf.
std::optional<UnixTime> parse_rfc3339(std::string_view text);

/// Parses `2024-02-29` as its midnight in UTC.
std::optional<UnixTime> parse_rfc3339_date(std::string_view text);

/// `2024-02-29T12:00:00` in UTC. The caller appends a fraction and `Z`.
std::string format_utc_second(std::int64_t seconds);

}  // namespace writ
