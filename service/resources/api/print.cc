#include "service/resources/api/print.h"

#include "schema/text/utf8.h"
#include "service/resources/error.h"

namespace writ {
namespace {

constexpr std::size_t kMaxPrintBytes = 16 << 20;  // of a text: spaces add up

template <typename Items, typename Print>
void print_all(const Items& items, char open, char close, std::size_t depth, std::string& out,
               const Print& print) {
  out += open;
  bool first = true;
  for (const auto& item : items) {
    out += first ? "\n" : ",\n";
    out.append(2 * (depth + 1), ' ');
    print(item);
    first = false;
  }
  if (!first) out.append("\n").append(2 * depth, ' ');
  out += close;
}

void indent(const JsonValue& value, std::size_t depth, std::string& out) {
  if (out.size() > kMaxPrintBytes)
    throw ResourceError::too_large("the text would have over 16 MiB");
  if (const JsonValue::Array* const elements = value.array()) {
    print_all(*elements, '[', ']', depth, out,
              [&](const JsonValue& element) { indent(element, depth + 1, out); });
  } else if (const JsonValue::Object* const members = value.object()) {
    print_all(*members, '{', '}', depth, out, [&](const auto& member) {
      out += json_text(member.first) + ": ";
      indent(member.second, depth + 1, out);
    });
  } else {
    out += json_text(value);
  }
}

/// C0, DEL, C1, and the characters that change the direction of text or break a line.
bool controls_terminal(char32_t c) {
  return c < 0x20 || (c >= 0x7f && c <= 0x9f) || (c >= 0x2028 && c <= 0x202e) ||
         (c >= 0x2066 && c <= 0x2069);
}

/// The escapes are JSON's, so that an object printed as JSON keeps its value.
std::string escape_controls(std::string_view text, bool one_line) {
  std::string out;
  while (!text.empty()) {
    const auto decoded = decode_utf8(text);
    const auto [c, size] = decoded.value_or(DecodedUtf8{0xfffd, 1});
    const bool is_layout = c == '\t' || (c == '\n' && (!one_line || text.size() == 1));
    if (decoded && (is_layout || !controls_terminal(c))) {
      out += text.substr(0, size);
    } else {
      out += "\\u";
      for (int shift = 12; shift >= 0; shift -= 4) out += "0123456789abcdef"[(c >> shift) & 0xf];
    }
    text.remove_prefix(size);
  }
  return out;
}

std::string print_unescaped(const Definitions& definitions, const JsonValue& object,
                            PrintForm form) {
  const std::string kind(object.text_at({"kind"}));
  const std::string name(object.text_at({"metadata", "name"}));
  const KnownDefinition* const type = definitions.find_kind(object.text_at({"apiVersion"}), kind);
  const bool is_short = form == PrintForm::kSummarize;
  if (type != nullptr && (is_short ? type->summarize : type->describe)) {
    try {
      return (is_short ? type->summarize : type->describe)(object);
    } catch (const std::exception& e) {
      throw ResourceError(500, "InternalError", "PrinterFailed",
                          std::string(is_short ? "summarize" : "describe") + " of " + kind + "/" +
                              name + " failed: " + e.what());
    }
  }
  if (is_short) return kind + "/" + name + "\n";
  std::string text;
  indent(object, 0, text);
  return text + "\n";
}

}  // namespace

std::string print_object(const Definitions& definitions, const JsonValue& object, PrintForm form) {
  return escape_controls(print_unescaped(definitions, object, form), form == PrintForm::kSummarize);
}

}  // namespace writ
