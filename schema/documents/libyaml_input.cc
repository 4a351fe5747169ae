#include "schema/documents/libyaml_input.h"

#include <re2/re2.h>

#include <array>

#include "schema/documents/source_text.h"

namespace writ {
namespace {

/// Replaces tabs on a blank line, before a comment and after a list's dash, except on lines that
/// may be part of a string.
std::string without_harmless_tabs(std::string_view text) {
  constexpr std::size_t kNone = std::string_view::npos;
  if (text.find('\t') == kNone) return std::string(text);
  std::string out;
  std::size_t string_indent = kNone;  // lines indented further may continue a string
  for (std::string_view rest = text; !rest.empty();) {
    std::string line(take_line(&rest));
    const std::size_t indent = line.find_first_not_of(' '), first = line.find_first_not_of(" \t");
    if (indent != kNone && indent <= string_indent) {
      if (first == kNone || line[first] == '#') {
        if (first != indent) line.erase(0, first);
      } else {
        if (line.compare(indent, 2, "-\t") == 0) line[indent + 1] = ' ';
        // An indicator alone on its line may be indented as far as its content.
        const bool alone = std::string_view("|>\"'!&").find(line[first]) != kNone;
        string_indent = line.find_first_of("|>\"'") == kNone ? kNone : alone ? 0 : indent;
      }
    }
    out += line;
    if (!rest.empty() || text.ends_with('\n')) out += '\n';
  }
  return out;
}

/// Hides a construct behind a Unicode noncharacter, which libyaml takes for a letter. The marker is
/// removed from scalars, so a pattern does no harm where it matches within a string or a comment.
struct Marker {
  re2::RE2 pattern;
  const char* marked;
  re2::RE2 marker;
  const char* original;
  bool (*may_match)(std::string_view text);  ///< Many times faster than the pattern.
};

template <char byte>
bool has_byte(std::string_view text) {
  return text.find(byte) != std::string_view::npos;
}

bool has_odd_colon(std::string_view text) {
  constexpr std::string_view kBefore = "[{, \t\n\f\r";
  for (std::size_t at = text.find(':', 1); at < text.size() - 1; at = text.find(':', at + 1))
    if (kBefore.find(text[at - 1]) != std::string_view::npos || text[at + 1] == ',' ||
        text[at + 1] == '}')
      return true;
  return false;
}

const std::array<Marker, 7>& markers() {
  static const std::array<Marker, 7> all = {{
      {R"(([\[{,]\s*|: +)(:[\w:/]))", "\\1\ufdd0\\2", "\ufdd0", "", has_odd_colon},
      {R"(([:-] \|[-+]?\n +)\t)", "\\1\ufdd1\t", "\ufdd1", "", has_byte<'\t'>},
      {R"(\\')", "\\\\/\ufdd2'", "/\ufdd2", "", has_byte<'\\'>},
      {"\u0085", "\ufdd3", "\ufdd3", "\u0085", has_byte<'\x85'>},
      {"\u2028", "\ufdd4", "\ufdd4", "\u2028", has_byte<'\xa8'>},
      {"\u2029", "\ufdd5", "\ufdd5", "\u2029", has_byte<'\xa9'>},
      {R"((\w:)([,}]))", "\\1\ufdd6\\2", "\ufdd6", "", has_odd_colon},
  }};
  return all;
}

}  // namespace

LibyamlInput::LibyamlInput(std::string_view utf8) : text_(without_harmless_tabs(utf8)) {
  static const re2::RE2 taken(R"((?i)[\x{fdd0}-\x{fdd6}]|\\u0*fdd[0-6])");
  if ((has_byte<'\xef'>(text_) || text_.find("\\u") != std::string::npos ||
       text_.find("\\U") != std::string::npos) &&
      re2::RE2::PartialMatch(text_, taken))
    return;
  for (const Marker& one : markers())
    if (one.may_match(text_))
      has_markers_ |= re2::RE2::GlobalReplace(&text_, one.pattern, one.marked) > 0;
}

std::string LibyamlInput::restore(std::string scalar) const {
  if (has_markers_ && scalar.find("\xef\xb7") != std::string::npos)
    for (const Marker& one : markers()) re2::RE2::GlobalReplace(&scalar, one.marker, one.original);
  return scalar;
}

}  // namespace writ
