#include "schema/resources/text_format.h"

#include <arpa/inet.h>
#include <re2/re2.h>

#include <array>
#include <charconv>
#include <chrono>
#include <map>
#include <string>

namespace writ {
namespace {

bool matches(std::string_view text, const re2::RE2& pattern) {
  return re2::RE2::FullMatch({text.data(), text.size()}, pattern);
}

bool is_date(std::string_view text) {
  static const re2::RE2 pattern("([0-9]{4})-([0-9]{2})-([0-9]{2})");
  int year = 0;
  unsigned month = 0, day = 0;
  return re2::RE2::FullMatch({text.data(), text.size()}, pattern, &year, &month, &day) &&
         std::chrono::year_month_day(std::chrono::year(year), std::chrono::month(month),
                                     std::chrono::day(day))
             .ok();
}

/// RFC 3339.
bool is_date_time(std::string_view text) {
  static const re2::RE2 pattern(
      "[Tt]([01][0-9]|2[0-3]):[0-5][0-9]:[0-5][0-9](\\.[0-9]+)?([Zz]|[+-][0-9]{2}:[0-9]{2})");
  constexpr std::size_t kDateSize = 10;
  return text.size() > kDateSize && is_date(text.substr(0, kDateSize)) &&
         matches(text.substr(kDateSize), pattern);
}

bool is_address(int family, std::string_view text) {
  std::array<unsigned char, sizeof(in6_addr)> address{};
  return text.size() < INET6_ADDRSTRLEN &&
         inet_pton(family, std::string(text).c_str(), address.data()) == 1;
}

bool is_ipv4(std::string_view text) { return is_address(AF_INET, text); }
bool is_ipv6(std::string_view text) { return is_address(AF_INET6, text); }

bool is_cidr(std::string_view text) {
  const std::size_t slash = text.find('/');
  if (slash == std::string_view::npos) return false;
  const std::string_view address = text.substr(0, slash), bits = text.substr(slash + 1);
  unsigned count = 0;
  const auto [end, error] = std::from_chars(bits.data(), bits.data() + bits.size(), count);
  if (error != std::errc() || end != bits.data() + bits.size()) return false;
  return (count <= 32 && is_ipv4(address)) || (count <= 128 && is_ipv6(address));
}

bool is_base64(std::string_view text) {
  static const re2::RE2 pattern("(?:[A-Za-z0-9+/]{4})*(?:[A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?");
  return matches(text, pattern);
}

bool is_email(std::string_view text) {
  static const re2::RE2 pattern("[^\\s@]+@[^\\s@]+");
  return matches(text, pattern);
}

bool is_hostname(std::string_view text) {
  static const re2::RE2 pattern(
      "[A-Za-z0-9_][A-Za-z0-9_-]{0,62}(\\.[A-Za-z0-9_][A-Za-z0-9_-]{0,62})*\\.?");
  return text.size() <= 255 && matches(text, pattern);
}

/// With a scheme, or an absolute path.
bool is_uri(std::string_view text) {
  static const re2::RE2 pattern("(?:[A-Za-z][A-Za-z0-9+.-]*:|/)[^\\x00-\\x1f\\x7f]*");
  return matches(text, pattern);
}

/// '.' stands for any version.
template <char version>
bool is_uuid(std::string_view text) {
  static const re2::RE2 pattern(std::string("(?i)[0-9a-f]{8}-?[0-9a-f]{4}-?") +
                                (version == '.' ? "[0-9a-f]" : std::string(1, version)) +
                                "[0-9a-f]{3}-?" + (version > '3' ? "[89ab]" : "[0-9a-f]") +
                                "[0-9a-f]{3}-?[0-9a-f]{12}");
  return matches(text, pattern);
}

}  // namespace

TextFormat find_text_format(std::string_view name) {
  static const std::map<std::string_view, TextFormat> formats = {
      {"byte", is_base64},        {"cidr", is_cidr},
      {"date", is_date},          {"date-time", is_date_time},
      {"datetime", is_date_time}, {"email", is_email},
      {"hostname", is_hostname},  {"ipv4", is_ipv4},
      {"ipv6", is_ipv6},          {"uri", is_uri},
      {"uuid", is_uuid<'.'>},     {"uuid3", is_uuid<'3'>},
      {"uuid4", is_uuid<'4'>},    {"uuid5", is_uuid<'5'>},
  };
  const auto format = formats.find(name);
  return format == formats.end() ? nullptr : format->second;
}

}  // namespace writ
