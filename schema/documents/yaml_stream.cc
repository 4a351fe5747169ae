#include <re2/re2.h>
#include <yaml.h>

#include <memory>
#include <new>

#include "schema/documents/libyaml_input.h"
#include "schema/documents/parsers.h"
#include "schema/documents/source_text.h"
#include "schema/text/quote.h"
#include "schema/text/utf8.h"

namespace writ {
namespace {

constexpr char kUnclosedQuote[] = "a quote that opens on this line is not closed";

std::string from_libyaml(const yaml_char_t* text) {
  return text == nullptr ? "" : reinterpret_cast<const char*>(text);
}

int line_of(const yaml_mark_t& mark) { return static_cast<int>(mark.line) + 1; }

[[noreturn]] void refuse_tag(const std::string& tag, int line) {
  throw BadDocument(line, "the tag " + quote_start(tag, 64) + " is not supported");
}

DocumentNode::Kind scalar_kind(const std::string& tag, bool plain, int line) {
  using Kind = DocumentNode::Kind;
  if (tag.empty()) return plain ? Kind::kPlain : Kind::kString;
  if (tag == "!" || tag == YAML_TIMESTAMP_TAG) return Kind::kString;
  if (tag == YAML_STR_TAG) return Kind::kTaggedString;
  if (tag == "tag:yaml.org,2002:merge") return Kind::kPlain;  // yq writes `!!merge <<`
  if (tag == YAML_INT_TAG || tag == YAML_FLOAT_TAG || tag == YAML_BOOL_TAG || tag == YAML_NULL_TAG)
    return Kind::kLiteral;
  refuse_tag(tag, line);
}

/// libyaml takes quadratic time in their number.
void limit_tag_directives(std::string_view text) {
  constexpr int kMaxDirectives = 100;
  if (text.find("%TAG") == std::string_view::npos) return;
  static const re2::RE2 directive("(?m)(?:^|[\u0085\u2028\u2029])%TAG");
  re2::StringPiece rest(text.data(), text.size());
  for (int count = 1; re2::RE2::FindAndConsume(&rest, directive); ++count)
    if (count > kMaxDirectives)
      throw BadDocument(line_at(text, text.size() - rest.size()),
                        "there are more than 100 %TAG directives");
}

class YamlEvents {
 public:
  /// Bytes of a legacy code page become U+FFFD, which is harmless in a comment.
  YamlEvents(std::string_view text, DocumentBuilder* builder)
      : is_unicode_(is_utf8(text)),
        input_(is_unicode_ ? std::string(text) : valid_utf8(text)),
        builder_(builder) {
    if (yaml_parser_initialize(&parser_) == 0) throw std::bad_alloc();
    yaml_parser_set_input_string(&parser_, reinterpret_cast<const yaml_char_t*>(text_.data()),
                                 text_.size());
  }
  ~YamlEvents() { yaml_parser_delete(&parser_); }
  YamlEvents(const YamlEvents&) = delete;
  YamlEvents& operator=(const YamlEvents&) = delete;

  void parse() {
    limit_tag_directives(text_);
    for (;;) {
      yaml_event_t event;
      if (yaml_parser_parse(&parser_, &event) == 0) fail();
      const std::unique_ptr<yaml_event_t, void (*)(yaml_event_t*)> owner(&event, yaml_event_delete);
      if (event.type == YAML_STREAM_END_EVENT) return;
      handle(event);
    }
  }

 private:
  void handle(const yaml_event_t& event) {
    switch (event.type) {
      case YAML_SCALAR_EVENT:
        return scalar(event);
      case YAML_ALIAS_EVENT:
        return builder_->alias(from_libyaml(event.data.alias.anchor), line_of(event.start_mark));
      case YAML_SEQUENCE_START_EVENT:
        if (event.data.sequence_start.style == YAML_FLOW_SEQUENCE_STYLE) ++flow_depth_;
        return open(DocumentNode::Kind::kList, event.data.sequence_start, event);
      case YAML_MAPPING_START_EVENT:
        if (event.data.mapping_start.style == YAML_FLOW_MAPPING_STYLE) ++flow_depth_;
        return open(DocumentNode::Kind::kMap, event.data.mapping_start, event);
      case YAML_SEQUENCE_END_EVENT:
      case YAML_MAPPING_END_EVENT:
        if (flow_depth_ > 0 && --flow_depth_ == 0) after_json_key_ = false;
        return builder_->close();
      default:
        return;
    }
  }

  template <typename Start>
  void open(DocumentNode::Kind kind, const Start& start, const yaml_event_t& event) {
    const std::string tag = from_libyaml(start.tag);
    const int line = line_of(event.start_mark);
    if (!tag.empty() && tag != "!" && tag != YAML_MAP_TAG && tag != YAML_SEQ_TAG)
      refuse_tag(tag, line);
    builder_->open(kind, line, from_libyaml(start.anchor));
  }

  void scalar(const yaml_event_t& event) {
    const auto& data = event.data.scalar;
    const int line = line_of(event.start_mark);
    const bool plain = data.style == YAML_PLAIN_SCALAR_STYLE;
    DocumentNode node{scalar_kind(from_libyaml(data.tag), plain, line), line,
                      input_.restore({reinterpret_cast<const char*>(data.value), data.length})};
    if (!is_unicode_ && node.text.find("\ufffd") != std::string::npos)
      throw BadDocument(line, kNotUnicode);
    if (plain && node.text.starts_with("// ") && builder_->pending_key() == nullptr &&
        (event.start_mark.column == 0 || builder_->expects_key()))
      throw BadDocument(line, "`//` does not start a comment in YAML or JSON; use `#`");
    if (plain) check_spaces(node, line_of(event.end_mark));
    if (data.style == YAML_SINGLE_QUOTED_SCALAR_STYLE ||
        data.style == YAML_DOUBLE_QUOTED_SCALAR_STYLE)
      check_quote(line, line_of(event.end_mark));
    if (flow_depth_ > 0 && builder_->expects_key()) after_json_key_ = !plain;
    if (plain && after_json_key_) check_commas(node);
    // LibyamlInput has made the colon of `{a:}` a part of the key.
    if (plain && flow_depth_ > 0 && node.text.ends_with(':') &&
        data.value[data.length - 1] != ':') {
      if (!builder_->expects_key())
        throw BadDocument(line, "quote a value that ends in `:`, or put a space after a key's");
      node.text.pop_back();
    }
    builder_->scalar(std::move(node), from_libyaml(data.anchor));
  }

  /// JSON that lacks a comma can be valid YAML: in `{"a":1 "b":2}`, `1 "b":2` is one string.
  static void check_commas(const DocumentNode& node) {
    static const std::string literal = R"((?:true|false|null|-?\d+(?:\.\d+)?(?:[eE][-+]?\d+)?))";
    static const re2::RE2 joined(R"(["'][^"']*["']\s*:|^)" + literal +
                                 R"((?:\s*"|\s+/[/*]|(?:\s+)" + literal + R"()+(?:$|\s*")))");
    if (re2::RE2::PartialMatch(node.text, joined))
      throw BadDocument(node.line, quote_start(node.text, 64) +
                                       " seems to lack a comma; quote it if it is one string");
  }

  /// A no-break space as indentation, or after `:` or `-`, is valid YAML with another structure.
  void check_spaces(const DocumentNode& node, int last_line) {
    static const re2::RE2 structural(R"(^(?: *-|[ \w./-]*\w:| *)([^\x00-\x7f]))");
    static const re2::RE2 last(R"(([^\x00-\x7f])$)");
    if (!find_odd_space(node.text)) return;
    const auto check = [](const std::string& text, const re2::RE2& pattern, int line) {
      std::string character;
      if (!re2::RE2::PartialMatch(text, pattern, &character)) return;
      if (const auto cause = find_odd_space(character)) throw BadDocument(line, *cause);
    };
    const DocumentNode* const key = builder_->pending_key();
    if (key == nullptr || key->line != node.line) check(node.text, structural, node.line);
    if (builder_->expects_key()) check(node.text, last, node.line);
    for (int line = node.line + 1; line <= last_line; ++line)
      check(std::string(source_line(line)), structural, line);
  }

  /// libyaml lets a quoted string run over the entries that follow it, up to the next quote.
  void check_quote(int first_line, int last_line) {
    static const re2::RE2 entry(R"(^ *(?:-|[\w./-]+:)(?: |$))");
    if (first_line == last_line) return;
    const std::string_view first = source_line(first_line);
    const DocumentNode* const key = builder_->pending_key();
    std::size_t indent = first.find_first_not_of(key == nullptr ? " " : " -");
    // A string on a line of its own may continue at the same indentation.
    if (indent == first.find_first_of("\"'") && indent > 0) --indent;
    for (int line = first_line + 1; line <= last_line; ++line) {
      const std::string text(source_line(line));
      if (text.find_first_not_of(' ') <= indent && re2::RE2::PartialMatch(text, entry))
        throw BadDocument(first_line, kUnclosedQuote);
    }
  }

  /// Amortised constant time for ascending lines.
  std::string_view source_line(int line) {
    if (line < cursor_line_) {
      cursor_line_ = 0;
      cursor_ = text_;
    }
    for (; cursor_line_ < line; ++cursor_line_) current_ = take_line(&cursor_);
    return current_;
  }

  [[noreturn]] void fail() {
    if (parser_.error == YAML_MEMORY_ERROR) throw std::bad_alloc();
    if (parser_.error == YAML_READER_ERROR) {
      const std::string_view rest = text_.substr(parser_.problem_offset);
      throw BadDocument(line_at(text_, parser_.problem_offset),
                        "the control character " + quote(rest.substr(0, decode_utf8(rest)->size)) +
                            " is not allowed; remove it, or escape it within double quotes");
    }
    const std::string problem = parser_.problem;
    const std::string context = parser_.context == nullptr ? "" : parser_.context;
    const int start = line_of(context.empty() ? parser_.problem_mark : parser_.context_mark);
    if (context == "while scanning a quoted scalar") throw BadDocument(start, kUnclosedQuote);
    const int line = context.ends_with("simple key") ? start : line_of(parser_.problem_mark);
    const std::string_view text = source_line(line);
    if (text.find('\t') < text.find_first_not_of(" \t-"))
      throw BadDocument(line, "the line is indented with a tab; YAML needs spaces");
    std::string message = "this is not YAML: " + problem;
    if (start != line) message += " " + context + " from line " + std::to_string(start);
    if (const auto cause = find_lookalike(text))
      message += "; " + *cause;
    else if (context == "while parsing a quoted scalar")
      message += "; put a string with backslashes in single quotes";
    else if (text.starts_with("```"))
      message += "; remove the Markdown code fence";
    else if (problem.ends_with("any token"))
      message += "; quote a value that starts with @, % or `";
    else if (problem == "found unexpected ':'")
      message += "; put a space after it, or quote the value";
    else if (context.ends_with("an anchor") || context.ends_with("an alias"))
      message += "; a name after & or * has only letters, digits, - and _; quote a string";
    else if (problem.starts_with("mapping values"))
      message += "; check the indentation, and quote a value that contains `: `";
    throw BadDocument(line, message);
  }

  const bool is_unicode_;
  const LibyamlInput input_;
  const std::string_view text_ = input_.text();
  DocumentBuilder* const builder_;
  yaml_parser_t parser_{};
  std::string_view cursor_ = text_, current_;
  int cursor_line_ = 0;
  int flow_depth_ = 0;
  bool after_json_key_ = false;  // the latest key was quoted and within braces
};

}  // namespace

void parse_yaml_stream(std::string_view text, DocumentBuilder* builder) {
  YamlEvents(text, builder).parse();
}

}  // namespace writ
