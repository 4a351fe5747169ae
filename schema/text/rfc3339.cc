#include "schema/text/rfc3339.h"

#include <cctz/time_zone.h>
#include <re2/re2.h>

#include "schema/text/ascii.h"

namespace writ {

std::optional<UnixTime> parse_rfc3339(std::string_view text) {
  // cctz also accepts white space, short fields and leap seconds.
  static const re2::RE2 syntax(
      R"((?i)\d{4}-\d\d-\d\dT\d\d:\d\d:[0-5]\d(?:\.\d+)?(?:Z|[-+]\d\d:\d\d))");
  if (!re2::RE2::FullMatch({text.data(), text.size()}, syntax)) return std::nullopt;
  cctz::time_point<cctz::seconds> time;
  std::string upper(text);
  upper[10] = 'T';
  if (upper.back() == 'z') upper.back() = 'Z';
  if (!cctz::parse("%Y-%m-%dT%H:%M:%E*S%Ez", upper, cctz::utc_time_zone(), &time))
    return std::nullopt;
  // Read separately, because a time point in nanoseconds spans only 584 years.
  UnixTime instant{time.time_since_epoch().count()};
  constexpr std::size_t kDot = 19;
  std::int32_t unit = text[kDot] == '.' ? 100'000'000 : 0;
  for (std::size_t i = kDot + 1; unit > 0 && is_digit(text[i]); ++i, unit /= 10)
    instant.nanos += (text[i] - '0') * unit;
  return instant;
}

std::optional<UnixTime> parse_rfc3339_date(std::string_view text) {
  return parse_rfc3339(std::string(text) + "T00:00:00Z");
}

std::string format_utc_second(std::int64_t seconds) {
  return cctz::format("%E4Y-%m-%dT%H:%M:%S",
                      cctz::time_point<cctz::seconds>(cctz::seconds(seconds)),
                      cctz::utc_time_zone());
}

}  // namespace writ
