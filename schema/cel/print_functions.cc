#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "schema/cel/access.h"
#include "schema/cel/function.h"
#include "schema/cel/time.h"
#include "schema/text/utf8.h"

namespace writ::cel {
namespace {

constexpr int kMaxPrecision = 100;

/// Nothing when a clause does not take the value's type.
using Printed = std::optional<std::string>;

template <typename Number, typename... How>
std::string number_chars(Number number, How... how) {
  std::array<char, 330 + kMaxPrecision> chars{};  // any double in fixed notation
  return {chars.data(),
          std::to_chars(chars.data(), chars.data() + chars.size(), number, how...).ptr};
}

Printed print_integer(const Value& value, int base) {
  if (const auto* const number = value.as<std::int64_t>()) return number_chars(*number, base);
  if (const auto* const number = value.as<std::uint64_t>()) return number_chars(*number, base);
  return std::nullopt;
}

template <typename... How>
Printed print_double(const Value& value, How... how) {
  if (!value.is_number()) return std::nullopt;
  const double number = value.kind() == Kind::kInt ? static_cast<double>(value.get<std::int64_t>())
                        : value.kind() == Kind::kUint
                            ? static_cast<double>(value.get<std::uint64_t>())
                            : value.get<double>();
  if (std::isnan(number)) return "NaN";
  if (std::isinf(number)) return number < 0 ? "-Infinity" : "Infinity";
  return number_chars(number, how...);
}

Printed print_decimal(const Value& value) {
  return value.kind() == Kind::kDouble ? print_double(value, std::chars_format::fixed)
                                       : print_integer(value, 10);
}

Printed print_hex(const Value& value, bool upper) {
  Printed digits = print_integer(value, 16);
  if (value.kind() == Kind::kString || value.kind() == Kind::kBytes) {
    digits.emplace();
    for (const char byte :
         value.kind() == Kind::kBytes ? value.get<Bytes>().data : value.get<std::string_view>())
      for (const int shift : {4, 0}) *digits += "0123456789abcdef"[byte >> shift & 0xf];
  }
  if (digits && upper)
    for (char& c : *digits)
      if (c >= 'a') c = static_cast<char>(c - 'a' + 'A');
  return digits;
}

Printed print_clause(char verb, int precision, const Value& value, Evaluation& evaluation);

Printed print_list(const List& list, Evaluation& evaluation) {
  std::string out = "[";
  for (std::uint32_t i = 0; i < list.size; ++i) {
    const Printed element = print_clause('s', 0, element_of(list, i, evaluation), evaluation);
    if (!element) return std::nullopt;
    out.append(i == 0 ? "" : ", ").append(*element);
  }
  return out + "]";
}

Printed print_map(const Map& map, Evaluation& evaluation) {
  std::vector<std::pair<std::string, std::string>> entries;
  Value key, value;
  for (Entries all(map, evaluation); all.next(&key, &value);) {
    const Printed name = print_clause('s', 0, key, evaluation),
                  content = print_clause('s', 0, value, evaluation);
    if (!name || !content) return std::nullopt;
    entries.emplace_back(*name, *content);
  }
  std::ranges::sort(entries);
  std::string out = "{";
  for (const auto& [name, content] : entries)
    out.append(out.size() == 1 ? "" : ", ").append(name).append(": ").append(content);
  return out + "}";
}

Printed print_any(const Value& value, Evaluation& evaluation) {
  switch (value.kind()) {
    case Kind::kNull:
      return "null";
    case Kind::kBool:
      return value.get<bool>() ? "true" : "false";
    case Kind::kString:
      return std::string(value.get<std::string_view>());
    case Kind::kBytes:
      return valid_utf8(value.get<Bytes>().data);
    case Kind::kTimestamp:
      return text_of(value.get<Timestamp>());
    case Kind::kDuration:
      return text_of(value.get<Duration>());
    case Kind::kType:
      return std::string(value.get<Type>().name);
    case Kind::kList:
      return print_list(value.get<List>(), evaluation);
    case Kind::kMap:
      return print_map(value.get<Map>(), evaluation);
    default:
      return print_decimal(value);
  }
}

/// Charges for each value, so shared sublists cost what they print.
Printed print_clause(char verb, int precision, const Value& value, Evaluation& evaluation) {
  Printed out;
  if (verb == 's') out = print_any(value, evaluation);
  if (verb == 'd') out = print_decimal(value);
  if (verb == 'f') out = print_double(value, std::chars_format::fixed, precision);
  if (verb == 'e') out = print_double(value, std::chars_format::scientific, precision);
  if (verb == 'o') out = print_integer(value, 8);
  if (verb == 'x' || verb == 'X') out = print_hex(value, verb == 'X');
  if (verb == 'b')
    out = value.kind() == Kind::kBool ? Printed(value.get<bool>() ? "1" : "0")
                                      : print_integer(value, 2);
  if (out) evaluation.charge(5 + out->size() / 10);
  return out;
}

Value format_string(const Value* a, Evaluation& evaluation) {
  const auto pattern = a[0].get<std::string_view>();
  const List& arguments = a[1].get<List>();
  evaluation.charge_bytes(pattern.size());
  std::string out;
  std::uint32_t used = 0;
  for (const char *at = pattern.data(), *const end = at + pattern.size(); at != end; ++at) {
    if (*at != '%' || (++at != end && *at == '%')) {
      out += *at;
      continue;
    }
    int precision = 6;
    if (at != end && *at == '.') {
      precision = -1;
      at = std::from_chars(at + 1, end, precision).ptr;
    }
    if (at == end || precision < 0 || precision > kMaxPrecision)
      return Error{"a clause of `format` is %, an optional precision up to .100, and a letter"};
    if (used == arguments.size) return Error{"`format` has more clauses than arguments"};
    const Printed printed =
        print_clause(*at, precision, element_of(arguments, used++, evaluation), evaluation);
    if (!printed) return Error{"a clause of `format` is unknown, or does not take its argument"};
    out += *printed;
  }
  return evaluation.make_text(out);
}

Value quote_string(const Value* a, Evaluation& evaluation) {
  constexpr std::string_view kSpecial = "\a\b\f\n\r\t\v\\\"", kEscaped = "abfnrtv\\\"";
  evaluation.charge_bytes(a[0].get<std::string_view>().size());
  std::string out = "\"";
  for (const char c : a[0].get<std::string_view>()) {
    const std::size_t special = kSpecial.find(c);
    if (special != std::string_view::npos) out += '\\';
    out += special == std::string_view::npos ? c : kEscaped[special];
  }
  return evaluation.make_text(out + '"');
}

constexpr std::array kPrintFunctions = std::to_array<Function>({
    {".format", "sl", format_string},
    {"strings.quote", "s", quote_string},
});

}  // namespace

std::span<const Function> print_functions() { return kPrintFunctions; }

}  // namespace writ::cel
