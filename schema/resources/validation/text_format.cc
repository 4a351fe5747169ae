#include "schema/resources/validation/text_format.h"

#include <re2/re2.h>

#include <map>
#include <string>

#include "schema/text/ip_address.h"
#include "schema/text/rfc3339.h"

namespace writ {
namespace {

bool matches(std::string_view text, const re2::RE2& pattern) {
  return re2::RE2::FullMatch({text.data(), text.size()}, pattern);
}

bool is_date(std::string_view text) { return parse_rfc3339_date(text).has_value(); }
bool is_date_time(std::string_view text) { return parse_rfc3339(text).has_value(); }
bool is_ipv4(std::string_view text) {
  return IpAddress::parse(text).value_or(IpAddress()).size == 4;
}
bool is_ipv6(std::string_view text) {
  return IpAddress::parse(text).value_or(IpAddress()).size == 16;
}
bool is_cidr(std::string_view text) { return Cidr::parse(text).has_value(); }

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
