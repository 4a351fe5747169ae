#include "schema/cel/view.h"

#include <algorithm>
#include <array>
#include <utility>

namespace writ::cel {
namespace {

constexpr std::array<std::string_view, 21> kReserved = {
    "as",       "break",   "const",  "continue", "else", "false", "for",
    "function", "if",      "import", "in",       "let",  "loop",  "namespace",
    "null",     "package", "return", "true",     "var",  "void",  "while"};

constexpr std::array<std::pair<std::string_view, std::string_view>, 4> kEscapes = {
    {{"__", "__underscores__"}, {".", "__dot__"}, {"-", "__dash__"}, {"/", "__slash__"}}};

}  // namespace

bool is_reserved(std::string_view word) { return std::ranges::binary_search(kReserved, word); }

std::string escaped_name(std::string_view name) {
  if (is_reserved(name)) return "__" + std::string(name) + "__";
  std::string escaped;
  while (!name.empty()) {
    const auto escape = std::ranges::find_if(
        kEscapes, [&](const auto& one) { return name.starts_with(one.first); });
    if (escape == kEscapes.end()) {
      escaped += name.front();
      name.remove_prefix(1);
    } else {
      escaped += escape->second;
      name.remove_prefix(escape->first.size());
    }
  }
  return escaped;
}

std::optional<std::string> unescaped_name(std::string_view escaped) {
  if (is_reserved(escaped)) return std::string(escaped);
  std::string name;
  for (std::string_view rest = escaped; !rest.empty();) {
    const auto escape = std::ranges::find_if(
        kEscapes, [&](const auto& one) { return rest.starts_with(one.second); });
    if (escape == kEscapes.end()) {
      name += rest.front();
      rest.remove_prefix(1);
    } else {
      name += escape->first;
      rest.remove_prefix(escape->second.size());
    }
  }
  if (name == escaped && name.size() > 4 && name.starts_with("__") && name.ends_with("__"))
    name = name.substr(2, name.size() - 4);
  // Each other name has one spelling.
  if (escaped_name(name) != escaped) return std::nullopt;
  return name;
}

}  // namespace writ::cel
