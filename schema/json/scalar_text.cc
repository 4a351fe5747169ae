#include "schema/json/scalar_text.h"

#include <charconv>
#include <cmath>
#include <limits>
#include "schema/text/ascii.h"
#include "schema/text/rfc3339.h"

namespace writ::protojson {
namespace {

/// 2^53: from here on different integers are the same double.
constexpr double kInexact = 9007199254740992.0;
constexpr std::int64_t kMaxDurationSeconds = 315'576'000'000;
constexpr std::int64_t kMinTimestampSeconds = -62'135'596'800;  // 0001-01-01T00:00:00Z
constexpr std::int64_t kMaxTimestampSeconds = 253'402'300'799;  // 9999-12-31T23:59:59Z
constexpr std::int32_t kNanosPerSecond = 1'000'000'000;

std::string_view take_digits(std::string_view* rest) {
  std::size_t count = 0;
  while (count < rest->size() && is_digit((*rest)[count])) ++count;
  const std::string_view digits = rest->substr(0, count);
  rest->remove_prefix(count);
  return digits;
}

bool take(std::string_view* rest, char c) {
  if (!rest->starts_with(c)) return false;
  rest->remove_prefix(1);
  return true;
}

/// RFC 8259, section 6.
bool is_json_number(std::string_view text) {
  take(&text, '-');
  const std::string_view whole = take_digits(&text);
  if (whole.empty() || (whole.size() > 1 && whole.front() == '0')) return false;
  if (take(&text, '.') && take_digits(&text).empty()) return false;
  if (take(&text, 'e') || take(&text, 'E')) {
    if (!take(&text, '+')) take(&text, '-');
    if (take_digits(&text).empty()) return false;
  }
  return text.empty();
}

template <typename Number>
std::optional<Number> from_text(std::string_view text) {
  Number number{};
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc{} || end != text.data() + text.size()) return std::nullopt;
  return number;
}

/// An optional dot and 1 to 9 digits, as nanoseconds.
std::optional<std::int32_t> take_fraction(std::string_view* rest) {
  if (!take(rest, '.')) return 0;
  const std::string_view digits = take_digits(rest);
  if (digits.empty() || digits.size() > 9) return std::nullopt;
  return from_text<std::int32_t>(std::string(digits).append(9 - digits.size(), '0'));
}

/// A dot and 3, 6 or 9 digits, or nothing.
std::string format_fraction(std::int32_t nanos) {
  if (nanos == 0) return "";
  std::string digits = std::to_string(nanos);
  digits.insert(0, 9 - digits.size(), '0');
  if (nanos % 1'000'000 == 0) {
    digits.resize(3);
  } else if (nanos % 1'000 == 0) {
    digits.resize(6);
  }
  return "." + digits;
}

}  // namespace

std::optional<std::int64_t> exact_integer(double number) {
  if (!(std::abs(number) < kInexact) || std::trunc(number) != number) return std::nullopt;
  return static_cast<std::int64_t>(number);
}

std::optional<std::int64_t> parse_int64(std::string_view text) {
  if (!is_json_number(text)) return std::nullopt;
  if (const auto number = from_text<std::int64_t>(text)) return number;
  const auto number = from_text<double>(text);
  // Digits that did not fit above are out of range.
  if (!number || text.find_first_of(".eE") == std::string_view::npos) return std::nullopt;
  return exact_integer(*number);
}

std::optional<std::uint64_t> parse_uint64(std::string_view text) {
  if (!is_json_number(text)) return std::nullopt;
  if (const auto number = from_text<std::uint64_t>(text)) return number;
  const auto number = parse_int64(text);
  if (!number || *number < 0) return std::nullopt;
  return static_cast<std::uint64_t>(*number);
}

std::optional<double> parse_double(std::string_view text) {
  if (text == "NaN") return std::numeric_limits<double>::quiet_NaN();
  if (text == "Infinity") return std::numeric_limits<double>::infinity();
  if (text == "-Infinity") return -std::numeric_limits<double>::infinity();
  if (!is_json_number(text)) return std::nullopt;
  return from_text<double>(text);
}

std::optional<TimeParts> parse_timestamp(std::string_view text) {
  const auto time = parse_rfc3339(text);
  if (!time || time->seconds < kMinTimestampSeconds || time->seconds > kMaxTimestampSeconds)
    return std::nullopt;
  // ProtoJSON requires upper case and at most nine fractional digits.
  std::string_view fraction = text.substr(text.find(':') + 6);
  if (text.find_first_of("tz") != std::string_view::npos || !take_fraction(&fraction))
    return std::nullopt;
  return TimeParts{time->seconds, time->nanos};
}

std::optional<std::string> format_timestamp(TimeParts time) {
  if (time.seconds < kMinTimestampSeconds || time.seconds > kMaxTimestampSeconds ||
      time.nanos < 0 || time.nanos >= kNanosPerSecond) {
    return std::nullopt;
  }
  return format_utc_second(time.seconds) + format_fraction(time.nanos) + "Z";
}

std::optional<TimeParts> parse_duration(std::string_view text) {
  const bool negative = take(&text, '-');
  const std::string_view whole = take_digits(&text);
  const auto seconds = from_text<std::int64_t>(whole);
  const auto nanos = take_fraction(&text);
  if (!seconds || !nanos || text != "s") return std::nullopt;
  if (*seconds > kMaxDurationSeconds || (*seconds == kMaxDurationSeconds && *nanos != 0)) {
    return std::nullopt;
  }
  return negative ? TimeParts{-*seconds, -*nanos} : TimeParts{*seconds, *nanos};
}

std::optional<std::string> format_duration(TimeParts duration) {
  const bool mixed =
      (duration.seconds > 0 && duration.nanos < 0) || (duration.seconds < 0 && duration.nanos > 0);
  if (mixed || duration.seconds < -kMaxDurationSeconds || duration.seconds > kMaxDurationSeconds ||
      duration.nanos <= -kNanosPerSecond || duration.nanos >= kNanosPerSecond) {
    return std::nullopt;
  }
  const bool negative = duration.seconds < 0 || duration.nanos < 0;
  return (negative ? "-" : "") + std::to_string(std::abs(duration.seconds)) +
         format_fraction(std::abs(duration.nanos)) + "s";
}

}  // namespace writ::protojson
