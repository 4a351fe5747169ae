#include "schema/cel/token.h"

#include <utf8.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <optional>

#include "schema/cel/number_text.h"
#include "schema/cel/syntax.h"
#include "schema/text/ascii.h"

namespace writ::cel {
namespace {

bool begins_name(char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_'; }
bool is_in_name(char c) { return begins_name(c) || is_digit(c); }

void append_utf8(char32_t character, std::string* text) {
  utf8::unchecked::append(character, std::back_inserter(*text));
}

}  // namespace

void Tokens::fail(std::size_t position, const std::string& message) const {
  throw BadExpression(text_, position, message);
}

void Tokens::skip_space() {
  while (here_ < text_.size()) {
    if (text_.substr(here_).starts_with("//")) {
      here_ = std::min(text_.find('\n', here_), text_.size());
    } else if (std::string_view(" \t\r\n\f").find(text_[here_]) != std::string_view::npos) {
      ++here_;
    } else {
      return;
    }
  }
}

Token Tokens::next() {
  skip_space();
  Token token;
  token.position = here_;
  if (here_ == text_.size()) return token;
  const char c = at(here_);
  if (is_digit(c) || (c == '.' && is_digit(at(here_ + 1)))) return number();
  const std::size_t quote = text_.find_first_not_of("rRbB", here_);
  if (quote != std::string_view::npos && quote - here_ <= 2 &&
      (text_[quote] == '"' || text_[quote] == '\''))
    return string();
  if (c == '`') return quoted_name();
  if (begins_name(c)) {
    token.kind = Token::Kind::kName;
    while (is_in_name(at(here_))) token.text += at(here_++);
    return token;
  }
  constexpr std::array<std::string_view, 24> kSigns = {
      "&&", "||", "==", "!=", "<=", ">=", "<", ">", "+", "-", "*", "/",
      "%",  "!",  "?",  ":",  ".",  ",",  "(", ")", "[", "]", "{", "}"};
  for (const std::string_view sign : kSigns) {
    if (!text_.substr(here_).starts_with(sign)) continue;
    here_ += sign.size();
    token.kind = Token::Kind::kSign;
    token.text = sign;
    return token;
  }
  fail(here_, "this character has no meaning here");
}

Token Tokens::number() {
  Token token;
  token.position = here_;
  token.kind = Token::Kind::kInt;
  const bool hexadecimal =
      at(here_) == '0' && (at(here_ + 1) == 'x' || at(here_ + 1) == 'X') &&
      std::string_view("0123456789abcdefABCDEF").find(at(here_ + 2)) != std::string_view::npos;
  const auto skip_digits = [&](std::size_t from) {
    return std::min(text_.find_first_not_of("0123456789", from), text_.size());
  };
  std::size_t end = skip_digits(here_);
  if (hexadecimal) {
    end = std::min(text_.find_first_not_of("0123456789abcdefABCDEF", here_ + 2), text_.size());
  } else {
    const std::size_t whole = end;
    if (at(end) == '.' && is_digit(at(end + 1))) end = skip_digits(end + 1);
    std::size_t power = end + 1;
    if (at(power) == '+' || at(power) == '-') ++power;
    if ((at(end) | 0x20) == 'e' && is_digit(at(power))) end = skip_digits(power);
    if (end > whole) token.kind = Token::Kind::kDouble;
  }
  const std::string_view digits = text_.substr(here_, end - here_);
  if (token.kind == Token::Kind::kDouble) {
    const std::optional<double> fraction = parse_double(digits);
    if (!fraction) fail(here_, "this number is too large");
    token.fraction = *fraction;
  } else {
    const char* const begin = digits.data() + (hexadecimal ? 2 : 0);
    if (std::from_chars(begin, digits.data() + digits.size(), token.whole, hexadecimal ? 16 : 10)
            .ec != std::errc())
      fail(here_, "this number is too large");
  }
  here_ = end;
  if (token.kind == Token::Kind::kInt && (at(here_) == 'u' || at(here_) == 'U')) {
    token.kind = Token::Kind::kUint;
    ++here_;
  }
  return token;
}

Token Tokens::quoted_name() {
  Token token;
  token.position = here_;
  token.kind = Token::Kind::kQuotedName;
  const std::size_t end = text_.find('`', here_ + 1);
  if (end == std::string_view::npos) fail(here_, "the name in backquotes does not end");
  token.text = text_.substr(here_ + 1, end - here_ - 1);
  const bool valid = std::ranges::all_of(token.text, [](char c) {
    return is_in_name(c) || std::string_view(".-/ ").find(c) != std::string_view::npos;
  });
  if (!valid || token.text.empty())
    fail(here_, "a name in backquotes has letters, digits, blanks and _ . - / only");
  here_ = end + 1;
  return token;
}

Token Tokens::string() {
  Token token;
  token.position = here_;
  token.kind = Token::Kind::kString;
  bool raw = false;
  for (; at(here_) != '"' && at(here_) != '\''; ++here_) {
    if ((at(here_) | 0x20) == 'r' && !raw)
      raw = true;
    else if ((at(here_) | 0x20) == 'b' && here_ == token.position)
      token.kind = Token::Kind::kBytes;
    else
      fail(here_, "before a string may stand r, b or br");
  }
  std::string quotes(3, at(here_));
  const bool lines = text_.substr(here_).starts_with(quotes);
  if (!lines) quotes.resize(1);
  const std::size_t begin = here_ + quotes.size();
  std::size_t end = begin;
  for (; !text_.substr(end).starts_with(quotes); ++end) {
    if (at(end) == '\\' && !raw) ++end;
    if (end >= text_.size() || (!lines && (at(end) == '\n' || at(end) == '\r')))
      fail(token.position, "the string does not end");
  }
  here_ = end + quotes.size();
  token.text = raw ? std::string(text_.substr(begin, end - begin))
                   : unescape(begin, end, token.kind == Token::Kind::kBytes);
  return token;
}

std::string Tokens::unescape(std::size_t begin, std::size_t end, bool bytes) const {
  constexpr std::string_view kEscapes = "abfnrtv\\?\"'`";
  constexpr std::string_view kMeanings = "\a\b\f\n\r\t\v\\?\"'`";
  std::string text;
  while (begin < end) {
    if (text_[begin] != '\\') {
      text += text_[begin++];
      continue;
    }
    const std::size_t escape = begin++;
    const char letter = text_[begin];
    if (const std::size_t known = kEscapes.find(letter); known != std::string_view::npos) {
      text += kMeanings[known];
      ++begin;
      continue;
    }
    const bool octal = letter >= '0' && letter <= '3';
    const std::size_t digits = octal                            ? 3
                               : letter == 'x' || letter == 'X' ? 2
                               : letter == 'u' && !bytes        ? 4
                               : letter == 'U' && !bytes        ? 8
                                                                : 0;
    if (!octal) ++begin;
    std::uint32_t character = 0;
    const char* const first = text_.data() + begin;
    if (digits == 0 || begin + digits > end ||
        std::from_chars(first, first + digits, character, octal ? 8 : 16).ptr != first + digits ||
        character > 0x10FFFF || (character >= 0xD800 && character < 0xE000))
      fail(escape, "there is no such escape");
    begin += digits;
    if (bytes)
      text += static_cast<char>(character);
    else
      append_utf8(character, &text);
  }
  return text;
}

}  // namespace writ::cel
