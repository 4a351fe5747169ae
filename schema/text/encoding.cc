#include "schema/text/encoding.h"

#include <iconv.h>

#include <algorithm>
#include <cerrno>
#include <cstdint>
#include <system_error>

namespace writ {
namespace {

/// Null for UTF-8. Without a byte order mark the first character is taken to be ASCII, as in YAML.
const char* wide_encoding(std::string_view bytes) {
  using namespace std::string_view_literals;
  if (bytes.size() < 2) return nullptr;
  if (bytes.starts_with("\0\0"sv)) return "UTF-32BE";
  if (bytes.starts_with("\xfe\xff") || bytes[0] == 0) return "UTF-16BE";
  if (!bytes.starts_with("\xff\xfe") && bytes[1] != 0) return nullptr;
  return bytes.substr(2).starts_with("\0\0"sv) ? "UTF-32LE" : "UTF-16LE";
}

std::string convert_to_utf8(std::string bytes, const char* encoding) {
  std::string text(bytes.size() / 2 * 3, '\0');
  iconv_t converter = iconv_open("UTF-8", encoding);
  if (reinterpret_cast<std::intptr_t>(converter) == -1)
    throw std::system_error(errno, std::generic_category(), std::string("iconv ") + encoding);
  char* in = bytes.data();
  char* out = text.data();
  std::size_t in_left = bytes.size(), out_left = text.size();
  iconv(converter, &in, &in_left, &out, &out_left);
  iconv_close(converter);
  text.resize(text.size() - out_left);
  // The NUL makes the lost rest an error even within a comment.
  if (in_left > 0) text.append("\xff\0", 2);
  return text;
}

}  // namespace

std::string decode_text_file(std::string_view bytes) {
  constexpr std::string_view kByteOrderMark = "\xef\xbb\xbf";
  std::string converted;
  if (const char* const encoding = wide_encoding(bytes)) {
    converted = convert_to_utf8(std::string(bytes), encoding);
    bytes = converted;
  }
  std::string text;
  text.reserve(bytes.size());
  const bool has_returns = bytes.find('\r') != std::string_view::npos;
  while (!bytes.empty()) {
    // Concatenated files have a mark at the start of each part.
    while (bytes.starts_with(kByteOrderMark)) bytes.remove_prefix(kByteOrderMark.size());
    const std::size_t end =
        std::min(has_returns ? bytes.find_first_of("\r\n") : bytes.find('\n'), bytes.size());
    text += bytes.substr(0, end);
    bytes.remove_prefix(end);
    if (bytes.empty()) break;
    text += '\n';
    bytes.remove_prefix(bytes.starts_with("\r\r\n") ? 3 : bytes.starts_with("\r\n") ? 2 : 1);
  }
  return text;
}

std::string trim_pasted_lines(std::string_view text) {
  std::string out;
  for (const char c : text.substr(0, text.find_last_not_of(" \t\r\n") + 1)) {
    if (c == '\n') out.erase(out.find_last_not_of(" \t\r") + 1);
    if (c != '\n' || !out.empty()) out += c;
  }
  return out.empty() ? out : out + '\n';
}

}  // namespace writ
