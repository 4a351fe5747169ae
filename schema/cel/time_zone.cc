#include "schema/cel/time_zone.h"

#include <cctz/time_zone.h>
#include <re2/re2.h>
#include <unistd.h>

#include <charconv>
#include <string>

namespace writ::cel {
namespace {

std::optional<std::int64_t> parse_offset(std::string_view zone) {
  if (zone == "UTC") return 0;
  const bool west = zone.starts_with('-');
  if (west || zone.starts_with('+')) zone.remove_prefix(1);
  unsigned hours = 0, minutes = 0;
  const char* const text = zone.data();
  if (zone.size() != 5 || zone[2] != ':' ||
      std::from_chars(text, text + 2, hours).ptr != text + 2 ||
      std::from_chars(text + 3, text + 5, minutes).ptr != text + 5 || hours > 23 || minutes > 59)
    return std::nullopt;
  return (west ? -1 : 1) * std::int64_t{hours * 3600 + minutes * 60};
}

}  // namespace

std::optional<std::int64_t> zone_offset(std::string_view zone, std::int64_t seconds) {
  if (const auto fixed = parse_offset(zone)) return fixed;
  // cctz would open any path, and caches every name that it is given, known or not.
  static const re2::RE2 syntax(R"([A-Z][\w+-]{0,31}(?:/[\w+-]{1,32}){0,2})");
  if (!re2::RE2::FullMatch({zone.data(), zone.size()}, syntax)) return std::nullopt;
  const std::string file = "/usr/share/zoneinfo/" + std::string(zone);
  cctz::time_zone named;
  if (::access(file.c_str(), R_OK) != 0 || !cctz::load_time_zone(file, &named)) return std::nullopt;
  return named.lookup(cctz::time_point<cctz::seconds>(cctz::seconds(seconds))).offset;
}

}  // namespace writ::cel
