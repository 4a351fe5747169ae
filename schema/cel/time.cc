#include "schema/cel/time.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <chrono>
#include "schema/text/ascii.h"

namespace writ::cel {
namespace {

constexpr std::int64_t kNanos = 1'000'000'000;
constexpr std::int64_t kFirstSecond = -62'135'596'800;  // of the year 1
constexpr std::int64_t kLastSecond = 253'402'300'799;   // of the year 9999

/// Reads exactly this many digits from the front and removes them. -1 when they are not there.
int take_number(std::string_view* text, std::size_t digits) {
  int number = 0;
  if (text->size() < digits) return -1;
  for (const char c : text->substr(0, digits)) {
    if (!is_digit(c)) return -1;
    number = number * 10 + (c - '0');
  }
  text->remove_prefix(digits);
  return number;
}

bool take(std::string_view* text, char c) {
  if (!text->starts_with(c)) return false;
  text->remove_prefix(1);
  return true;
}

/// Digits after a dot; digits beyond nanoseconds are dropped.
std::int32_t take_nanos(std::string_view* text) {
  std::int32_t nanos = 0;
  std::int32_t unit = kNanos / 10;
  for (; !text->empty() && is_digit(text->front()); text->remove_prefix(1), unit /= 10)
    nanos += (text->front() - '0') * unit;
  return nanos;
}

std::string fraction_text(std::int64_t nanos) {
  if (nanos == 0) return "";
  std::string digits = std::to_string(kNanos + nanos);
  digits.front() = '.';
  return digits.substr(0, digits.find_last_not_of('0') + 1);
}

}  // namespace

std::optional<Timestamp> parse_timestamp(std::string_view text, bool date) {
  const int year = take_number(&text, 4);
  if (!take(&text, '-')) return std::nullopt;
  const int month = take_number(&text, 2);
  if (!take(&text, '-')) return std::nullopt;
  const int day = take_number(&text, 2);
  if (year < 1 || month < 1 || day < 1) return std::nullopt;
  const std::chrono::year_month_day on{std::chrono::year(year),
                                       std::chrono::month(static_cast<unsigned>(month)),
                                       std::chrono::day(static_cast<unsigned>(day))};
  if (!on.ok()) return std::nullopt;
  Timestamp time{std::chrono::sys_seconds(std::chrono::sys_days(on)).time_since_epoch().count(), 0};
  if (date) return text.empty() ? std::optional(time) : std::nullopt;

  if (!take(&text, 'T')) return std::nullopt;
  const int hour = take_number(&text, 2);
  if (!take(&text, ':')) return std::nullopt;
  const int minute = take_number(&text, 2);
  if (!take(&text, ':')) return std::nullopt;
  const int second = take_number(&text, 2);
  if (hour < 0 || hour > 23 || minute < 0 || minute > 59 || second < 0 || second > 59)
    return std::nullopt;
  if (take(&text, '.')) {
    if (text.empty() || !is_digit(text.front())) return std::nullopt;
    time.nanos = take_nanos(&text);
  }
  time.seconds += hour * 3600 + minute * 60 + second;
  if (!take(&text, 'Z')) {
    const bool west = text.starts_with('-');
    if (!west && !text.starts_with('+')) return std::nullopt;
    text.remove_prefix(1);
    const int hours = take_number(&text, 2);
    if (!take(&text, ':')) return std::nullopt;
    const int minutes = take_number(&text, 2);
    if (hours < 0 || hours > 23 || minutes < 0 || minutes > 59) return std::nullopt;
    time.seconds -= (west ? -1 : 1) * (hours * 3600 + minutes * 60);
  }
  if (!text.empty() || time.seconds < kFirstSecond || time.seconds > kLastSecond)
    return std::nullopt;
  return time;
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
  const std::chrono::sys_seconds second{std::chrono::seconds(time.seconds)};
  const auto day = std::chrono::floor<std::chrono::days>(second);
  const std::chrono::year_month_day date(day);
  const std::chrono::hh_mm_ss clock(second - day);
  const auto digits = [](std::int64_t number, std::size_t count) {
    const std::string text = std::to_string(number);
    return std::string(count - std::min(count, text.size()), '0') + text;
  };
  return digits(int(date.year()), 4) + "-" + digits(unsigned(date.month()), 2) + "-" +
         digits(unsigned(date.day()), 2) + "T" + digits(clock.hours().count(), 2) + ":" +
         digits(clock.minutes().count(), 2) + ":" + digits(clock.seconds().count(), 2) +
         fraction_text(time.nanos) + "Z";
}

std::string text_of(const Duration& duration) {
  const std::string sign = duration.nanos < 0 ? "-" : "";
  return sign + std::to_string(std::abs(duration.nanos / kNanos)) +
         fraction_text(std::abs(duration.nanos % kNanos)) + "s";
}

}  // namespace writ::cel
