#include <algorithm>
#include <array>
#include <charconv>
#include <string>
#include <tuple>

#include "schema/cel/function.h"

namespace writ::cel {
namespace {

/// Removes the first dot-separated identifier and returns it.
std::string_view take_identifier(std::string_view& rest) {
  const std::string_view first = rest.substr(0, rest.find('.'));
  rest.remove_prefix(std::min(first.size() + 1, rest.size()));
  return first;
}

/// Without a leading `v` and leading zeros, and with a missing minor and patch number.
std::string normalized_semver(std::string_view text) {
  static const re2::RE2 loose(R"(v?0*(\d+)(?:\.0*(\d+)(?:\.0*(\d.*))?)?)");
  std::string first, second, rest;
  if (!re2::RE2::FullMatch(std::string(text), loose, &first, &second, &rest)) return "";
  return first + "." + (second.empty() ? "0" : second) + "." + (rest.empty() ? "0" : rest);
}

/// Drops the build metadata, so that equal versions are equal strings.
template <bool has_flag>
Value read_semver(const Value* a, Evaluation& evaluation) {
  static const std::string number = R"((0|[1-9]\d*))",
                           tag = R"((?:0|[1-9]\d*|\d*[-A-Za-z][-A-Za-z\d]*))";
  static const re2::RE2 strict(number + R"(\.)" + number + R"(\.)" + number + "(?:-" + tag +
                               R"((?:\.)" + tag + R"()*)?(?:\+[-A-Za-z\d]+(?:\.[-A-Za-z\d]+)*)?)");
  const auto given = a[0].get<std::string_view>();
  evaluation.charge(20 + 2 * given.size());
  const std::string text =
      has_flag && a[1].get<bool>() ? normalized_semver(given) : std::string(given);
  std::uint64_t in_range = 0;
  if (!re2::RE2::FullMatch(text, strict, &in_range, &in_range, &in_range))
    return Error{"the string is not a semantic version such as 1.2.3"};
  return Checked{Kind::kSemver, evaluation.make_text(text.substr(0, text.find('+')))};
}

/// Numbers, which have no leading zeros, come before other identifiers.
std::int64_t compare_identifiers(std::string_view one, std::string_view other) {
  const auto rank = [](std::string_view id) {
    const bool is_word = id.find_first_not_of("0123456789") != std::string_view::npos;
    return std::tuple(is_word, is_word ? 0 : id.size(), id);
  };
  while (!one.empty() || !other.empty())
    if (const auto found = rank(take_identifier(one)) <=> rank(take_identifier(other)); found != 0)
      return found < 0 ? -1 : 1;
  return 0;
}

std::int64_t compare_semvers(const Value* a, Evaluation& evaluation) {
  const std::string_view one = a[0].get<Checked>().text, other = a[1].get<Checked>().text;
  evaluation.charge(one.size() + other.size());
  const auto core = [](std::string_view text) { return text.substr(0, text.find('-')); };
  // A release follows its pre-releases, and `~` follows every identifier.
  const auto tags = [&](std::string_view text) {
    return core(text) == text ? "~" : text.substr(core(text).size() + 1);
  };
  const std::int64_t found = compare_identifiers(core(one), core(other));
  return found != 0 ? found : compare_identifiers(tags(one), tags(other));
}

template <int place>
Value semver_number(const Value* a, Evaluation& /*evaluation*/) {
  std::string_view rest = a[0].get<Checked>().text;
  for (int i = 0; i < place; ++i) take_identifier(rest);
  std::int64_t number = 0;
  if (std::from_chars(rest.data(), rest.data() + rest.size(), number).ec != std::errc())
    return Error{"the version number is not a 64-bit integer"};
  return number;
}

constexpr std::array kSemverFunctions = std::to_array<Function>({
    {"semver", "s", read_semver<false>},
    {"semver", "sb", read_semver<true>},
    {"isSemver", "s",
     [](const Value* a, Evaluation& e) -> Value { return !read_semver<false>(a, e).failed(); }},
    {"isSemver", "sb",
     [](const Value* a, Evaluation& e) -> Value { return !read_semver<true>(a, e).failed(); }},
    {".isGreaterThan", "vv",
     [](const Value* a, Evaluation& e) -> Value { return compare_semvers(a, e) > 0; }},
    {".isLessThan", "vv",
     [](const Value* a, Evaluation& e) -> Value { return compare_semvers(a, e) < 0; }},
    {".compareTo", "vv",
     [](const Value* a, Evaluation& e) -> Value { return compare_semvers(a, e); }},
    {".major", "v", semver_number<0>},
    {".minor", "v", semver_number<1>},
    {".patch", "v", semver_number<2>},
});

}  // namespace

std::span<const Function> semver_functions() { return kSemverFunctions; }

}  // namespace writ::cel
