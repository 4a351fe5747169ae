#include "schema/cel/time.h"

#include <algorithm>
#include <array>
#include <charconv>

#include "schema/text/rfc3339.h"

namespace writ::cel {
namespace {

constexpr std::int64_t kNanos = 1'000'000'000;
constexpr std::int64_t kFirstSecond = -62'135'596'800;  // of the year 1
constexpr std::int64_t kLastSecond = 253'402'300'799;   // of the year 9999

bool take(std::string_view* text, char c) {
  if (!text->starts_with(c)) return false;
  text->remove_prefix(1);
  return true;
}

std::string fraction_text(std::int64_t nanos) {
  if (nanos == 0) return "";
  std::string digits = std::to_string(kNanos + nanos);
  digits.front() = '.';
  return digits.substr(0, digits.find_last_not_of('0') + 1);
}

}  // namespace

std::optional<Timestamp> parse_timestamp(std::string_view text, bool date) {
  const auto time = date ? parse_rfc3339_date(text) : parse_rfc3339(text);
  if (!time || text.starts_with("0000") || time->seconds < kFirstSecond ||
      time->seconds > kLastSecond)
    return std::nullopt;
  return Timestamp{time->seconds, time->nanos};
}

std::optional<Duration> parse_duration(std::string_view text) {
  struct Unit {
    std::string_view name;
    std::int64_t nanos;
  };
  // "us" may be written with either of the two characters for micro.
  constexpr std::array<Unit, 8> kUnits = {{{"ns", 1},
                                           {"us", 1'000},
                                           {"\u00B5s", 1'000},
                                           {"\u03BCs", 1'000},
                                           {"ms", 1'000'000},
                                           {"s", kNanos},
                                           {"m", 60 * kNanos},
                                           {"h", 3600 * kNanos}}};
  const bool negative = text.starts_with('-');
  if (negative || text.starts_with('+')) text.remove_prefix(1);
  if (text == "0") return Duration{0};
  if (text.empty()) return std::nullopt;
  std::int64_t sum = 0;
  while (!text.empty()) {
    const std::size_t whole_digits = std::min(text.find_first_not_of("0123456789"), text.size());
    std::int64_t whole = 0;
    if (whole_digits > 0 &&
        std::from_chars(text.data(), text.data() + whole_digits, whole).ec != std::errc())
      return std::nullopt;
    text.remove_prefix(whole_digits);
    std::string_view fraction;
    if (take(&text, '.')) {
      fraction = text.substr(0, text.find_first_not_of("0123456789"));
      text.remove_prefix(fraction.size());
    }
    const auto* const unit =
        std::ranges::find_if(kUnits, [&](const Unit& one) { return text.starts_with(one.name); });
    if (whole_digits + fraction.size() == 0 || unit == kUnits.end()) return std::nullopt;
    text.remove_prefix(unit->name.size());
    // A thousand times smaller than the unit before.
    std::int64_t part = unit->nanos * 1000;
    std::int64_t parts = 0;
    for (const char digit : fraction) parts += (digit - '0') * (part /= 10);
    if (__builtin_mul_overflow(whole, unit->nanos, &whole) ||
        __builtin_add_overflow(sum, whole, &sum) || __builtin_add_overflow(sum, parts / 1000, &sum))
      return std::nullopt;
  }
  return Duration{negative ? -sum : sum};
}

std::optional<Timestamp> add(const Timestamp& time, const Duration& duration) {
  std::int64_t seconds = time.seconds + duration.nanos / kNanos;
  std::int64_t nanos = time.nanos + duration.nanos % kNanos;
  if (nanos < 0 || nanos >= kNanos) {
    seconds += nanos < 0 ? -1 : 1;
    nanos += nanos < 0 ? kNanos : -kNanos;
  }
  if (seconds < kFirstSecond || seconds > kLastSecond) return std::nullopt;
  return Timestamp{seconds, static_cast<std::int32_t>(nanos)};
}

std::string text_of(const Timestamp& time) {
  return format_utc_second(time.seconds) + fraction_text(time.nanos) + "Z";
}

std::string text_of(const Duration& duration) {
  const std::string sign = duration.nanos < 0 ? "-" : "";
  return sign + std::to_string(std::abs(duration.nanos / kNanos)) +
         fraction_text(std::abs(duration.nanos % kNanos)) + "s";
}

}  // namespace writ::cel
