#include "schema/documents/source_text.h"

#include <algorithm>
#include <span>

namespace writ {
namespace {

struct Lookalike {
  std::string_view character, name, replacement;
};

constexpr Lookalike kOddSpaces[] = {
    {"\u00a0", "a no-break space (U+00A0)", "an ordinary space"},
    {"\u202f", "a narrow no-break space (U+202F)", "an ordinary space"},
    {"\u2002", "an en space (U+2002)", "an ordinary space"},
    {"\u2003", "an em space (U+2003)", "an ordinary space"},
    {"\u2009", "a thin space (U+2009)", "an ordinary space"},
    {"\u3000", "an ideographic space (U+3000)", "an ordinary space"},
    {"\u200b", "a zero-width space (U+200B)", "nothing"},
    {"\ufeff", "a byte order mark (U+FEFF)", "nothing"},
};
constexpr Lookalike kOddPunctuation[] = {
    {"\u201c", "a typographic quote (U+201C)", "\""},
    {"\u201d", "a typographic quote (U+201D)", "\""},
    {"\uff1a", "a full-width colon (U+FF1A)", "`: `"},
    {"\uff0c", "a full-width comma (U+FF0C)", "`,`"},
};

std::optional<std::string> find_any(std::string_view text, std::span<const Lookalike> lookalikes) {
  if (std::ranges::none_of(text, [](char c) { return (c & 0x80) != 0; })) return std::nullopt;
  for (const auto& [character, name, replacement] : lookalikes)
    if (text.find(character) != std::string_view::npos)
      return "the line has " + std::string(name) + "; replace it with " + std::string(replacement);
  return std::nullopt;
}

}  // namespace

int line_at(std::string_view text, std::size_t offset) {
  return 1 + static_cast<int>(std::ranges::count(text.substr(0, offset), '\n'));
}

std::string_view take_line(std::string_view* text) {
  const std::string_view line = text->substr(0, text->find('\n'));
  text->remove_prefix(std::min(line.size() + 1, text->size()));
  return line;
}

std::optional<std::string> find_odd_space(std::string_view text) {
  return find_any(text, kOddSpaces);
}

std::optional<std::string> find_lookalike(std::string_view text) {
  if (auto space = find_odd_space(text)) return space;
  return find_any(text, kOddPunctuation);
}

}  // namespace writ
