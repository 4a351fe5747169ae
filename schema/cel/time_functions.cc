#include <array>
#include <chrono>
#include <cstdint>

#include "schema/cel/function.h"
#include "schema/cel/time_zone.h"

namespace writ::cel {
namespace {

using std::chrono::days;
using std::chrono::sys_days;

/// A time as local clocks show it.
struct Clock {
  explicit Clock(const Timestamp& time, std::int64_t offset)
      : second(std::chrono::seconds(time.seconds + offset)),
        day(std::chrono::floor<days>(second)),
        date(day),
        time_of_day(second - day),
        nanos(time.nanos) {}

  std::chrono::sys_seconds second;
  sys_days day;
  std::chrono::year_month_day date;
  std::chrono::hh_mm_ss<std::chrono::seconds> time_of_day;
  std::int32_t nanos;
};

template <std::int64_t (*part)(const Clock&)>
Value get(const Value* a, Evaluation&) {
  return part(Clock(a[0].get<Timestamp>(), 0));
}

template <std::int64_t (*part)(const Clock&)>
Value get_there(const Value* a, Evaluation& evaluation) {
  const Timestamp& time = a[0].get<Timestamp>();
  const auto zone = a[1].get<std::string_view>();
  if (zone != "UTC" && zone.find(':') == std::string_view::npos)
    evaluation.charge(100);  // a system call
  const auto offset = zone_offset(zone, time.seconds);
  if (!offset) return Error{"a time zone must be an IANA name or an offset such as +02:00"};
  return part(Clock(time, *offset));
}

template <std::int64_t unit, std::int64_t within>
Value total(const Value* a, Evaluation&) {
  const std::int64_t nanos = a[0].get<Duration>().nanos;
  return (within == 0 ? nanos : nanos % within) / unit;
}

std::int64_t year(const Clock& clock) { return int(clock.date.year()); }
std::int64_t month(const Clock& clock) { return unsigned(clock.date.month()) - 1; }
std::int64_t date(const Clock& clock) { return unsigned(clock.date.day()); }
std::int64_t day_of_month(const Clock& clock) { return unsigned(clock.date.day()) - 1; }
std::int64_t day_of_week(const Clock& clock) {
  return std::chrono::weekday(clock.day).c_encoding();
}
std::int64_t day_of_year(const Clock& clock) {
  return (clock.day - sys_days(clock.date.year() / 1 / 1)).count();
}
std::int64_t hours(const Clock& clock) { return clock.time_of_day.hours().count(); }
std::int64_t minutes(const Clock& clock) { return clock.time_of_day.minutes().count(); }
std::int64_t seconds(const Clock& clock) { return clock.time_of_day.seconds().count(); }
std::int64_t milliseconds(const Clock& clock) { return clock.nanos / 1'000'000; }

constexpr std::int64_t kSecond = 1'000'000'000;
constexpr std::int64_t kAll = 0;

constexpr std::array kTimeFunctions = std::to_array<Function>({
    {".getFullYear", "t", get<year>},
    {".getFullYear", "ts", get_there<year>},
    {".getMonth", "t", get<month>},
    {".getMonth", "ts", get_there<month>},
    {".getDate", "t", get<date>},
    {".getDate", "ts", get_there<date>},
    {".getDayOfMonth", "t", get<day_of_month>},
    {".getDayOfMonth", "ts", get_there<day_of_month>},
    {".getDayOfWeek", "t", get<day_of_week>},
    {".getDayOfWeek", "ts", get_there<day_of_week>},
    {".getDayOfYear", "t", get<day_of_year>},
    {".getDayOfYear", "ts", get_there<day_of_year>},
    {".getHours", "t", get<hours>},
    {".getHours", "ts", get_there<hours>},
    {".getMinutes", "t", get<minutes>},
    {".getMinutes", "ts", get_there<minutes>},
    {".getSeconds", "t", get<seconds>},
    {".getSeconds", "ts", get_there<seconds>},
    {".getMilliseconds", "t", get<milliseconds>},
    {".getMilliseconds", "ts", get_there<milliseconds>},
    {".getHours", "p", total<3600 * kSecond, kAll>},
    {".getMinutes", "p", total<60 * kSecond, kAll>},
    {".getSeconds", "p", total<kSecond, kAll>},
    {".getMilliseconds", "p", total<kSecond / 1000, kSecond>},
});

}  // namespace

std::span<const Function> time_functions() { return kTimeFunctions; }

}  // namespace writ::cel
