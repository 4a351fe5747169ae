#include "schema/cel/time_zone.h"

#include <charconv>

namespace writ::cel {
namespace {

constexpr std::size_t kHeader = 44;

/// A number with its highest byte first.
std::int64_t read_number(std::string_view file, std::size_t place, std::size_t bytes) {
  std::uint64_t number = (file[place] & 0x80) != 0 ? ~std::uint64_t{0} : 0;
  for (std::size_t i = 0; i < bytes; ++i)
    number = number << 8 | static_cast<std::uint8_t>(file[place + i]);
  return static_cast<std::int64_t>(number);
}

/// How many entries of each kind a part of the file has.
struct Counts {
  std::size_t utc = 0, standard = 0, leaps = 0, changes = 0, types = 0, letters = 0;

  Counts(std::string_view file, std::size_t header) {
    std::size_t place = header + 20;
    for (std::size_t* const one : {&utc, &standard, &leaps, &changes, &types, &letters}) {
      *one = static_cast<std::uint32_t>(read_number(file, place, 4));
      place += 4;
    }
  }
  std::size_t size(std::size_t time) const {
    return changes * (time + 1) + types * 6 + letters + leaps * (time + 4) + standard + utc;
  }
};

}  // namespace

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

std::optional<std::int64_t> zone_offset(std::string_view file, std::int64_t seconds) {
  // The file first has everything with short times, for old programs, then again with long ones.
  if (!file.starts_with("TZif") || file.size() < kHeader) return std::nullopt;
  const std::size_t header = kHeader + Counts(file, 0).size(4);
  if (file.size() < header + kHeader) return std::nullopt;
  const Counts count(file, header);
  const std::size_t times = header + kHeader, indexes = times + count.changes * 8;
  const std::size_t types = indexes + count.changes;
  if (file.size() < times + count.size(8) || count.types == 0) return std::nullopt;
  // The change in force is the one before `behind`.
  std::size_t before = 0, behind = count.changes;
  while (before < behind) {
    const std::size_t middle = (before + behind) / 2;
    if (read_number(file, times + middle * 8, 8) <= seconds)
      before = middle + 1;
    else
      behind = middle;
  }
  const std::size_t type = behind == 0 ? 0 : static_cast<std::uint8_t>(file[indexes + behind - 1]);
  if (type >= count.types) return std::nullopt;
  return read_number(file, types + type * 6, 4);
}

}  // namespace writ::cel
