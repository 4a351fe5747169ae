#include "tests/fuzz/head_checks.h"

#include <algorithm>
#include <string>

#include "service/http/message/percent.h"
#include "tests/fuzz/property.h"

namespace writ::fuzz {
namespace {

bool is_graphic(char c) { return c > 0x20 && c < 0x7f; }

bool is_token(std::string_view text) {
  return !text.empty() && std::all_of(text.begin(), text.end(), is_graphic) &&
         text.find_first_of("()<>@,;:\\\"/[]?={}") == std::string_view::npos;
}

std::size_t count_of(const RequestHead& head, std::string_view name) {
  return static_cast<std::size_t>(std::count_if(
      head.fields.begin(), head.fields.end(),
      [&](const HeaderField& field) { return equals_ignore_case(field.name, name); }));
}

void check_target(const RequestHead& head) {
  require(is_token(head.method), "the method is a token");
  require(head.path.starts_with('/') || (head.path == "*" && head.method == "OPTIONS"),
          "the path starts with a slash");
  for (const std::string_view part : {head.path, head.query}) {
    require(std::all_of(part.begin(), part.end(), is_graphic), "the target is graphic ASCII");
    require(part.find('#') == std::string_view::npos, "the target has no fragment");
  }
  require(head.path.find('?') == std::string_view::npos, "the path has no query");
}

void check_fields(const RequestHead& head) {
  for (const HeaderField& field : head.fields) {
    require(is_token(field.name), "a field name is a token");
    require(trim_blanks(field.value) == field.value, "a field value has no blanks around it");
    require(std::none_of(field.value.begin(), field.value.end(),
                         [](char c) {
                           return (static_cast<unsigned char>(c) < 0x20 && c != '\t') || c == 0x7f;
                         }),
            "a field value has no control characters");
  }
  for (const std::string_view name : {"Content-Length", "Transfer-Encoding", "Content-Type",
                                      "Authorization", "Writ-Reason", "Idempotency-Key"}) {
    require(count_of(head, name) <= 1, "a field that may occur once occurs once");
  }
  const std::size_t hosts = count_of(head, "Host");
  require(hosts == 1 || (hosts == 0 && head.http_1_0), "there is one Host");
  require(head.host == head.field("Host"), "the host is that of Host");
}

void check_framing(const RequestHead& head) {
  const auto length = head.find("Content-Length");
  require(length.has_value() == head.content_length.has_value(), "Content-Length is known");
  require(head.find("Transfer-Encoding").has_value() == head.chunked,
          "a transfer coding is chunked");
  require(!(head.chunked && length), "there is one framing");
  require(!(head.http_1_0 && (head.chunked || head.expect_continue)),
          "HTTP/1.0 has no chunks and no 100");
  if (!length) return;
  std::string_view digits = *length;
  while (digits.size() > 1 && digits.front() == '0') digits.remove_prefix(1);
  require(std::to_string(*head.content_length) == digits, "Content-Length is its digits");
}

std::string percent_encoded(std::string_view text) {
  constexpr std::string_view kHex = "0123456789abcdef";
  std::string out;
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    out.append({'%', kHex[byte >> 4], kHex[byte & 15]});
  }
  return out;
}

void check_decoding(const RequestHead& head) {
  if (const auto segments = decode_path(head.path)) {
    std::string path;
    for (const std::string& segment : *segments) path += "/" + percent_encoded(segment);
    require(decode_path(path) == segments, "a decoded path can be encoded");
  }
  if (const auto query = decode_query_part(head.query)) {
    require(decode_query_part(percent_encoded(*query)) == query, "a decoded query can be encoded");
  }
}

/// Writes the parsed head again, and checks that it is parsed in the same way.
void check_rewritten(const RequestHead& head) {
  std::string text = std::string(head.method) + " " + std::string(head.path);
  if (!head.query.empty()) text.append("?").append(head.query);
  text += head.http_1_0 ? " HTTP/1.0\r\n" : " HTTP/1.1\r\n";
  for (const HeaderField& field : head.fields) {
    text.append(field.name).append(": ").append(field.value).append("\r\n");
  }
  text += "\r\n";
  HttpLimits ample;
  ample.request_line_bytes = ample.head_bytes = 2 * text.size();
  const HeadScanner::Result scanned = HeadScanner(ample).scan(text);
  require(scanned.size == text.size() && !scanned.refusal, "a rewritten head is whole");
  RequestHead again;
  require(!parse_request_head(text, ample, &again), "a rewritten head is good");
  require(again.method == head.method && again.path == head.path && again.query == head.query &&
              again.host == head.host && again.keep_alive == head.keep_alive &&
              again.chunked == head.chunked && again.content_length == head.content_length &&
              again.expect_continue == head.expect_continue,
          "a rewritten head means the same");
  require(
      std::equal(again.fields.begin(), again.fields.end(), head.fields.begin(), head.fields.end(),
                 [](const HeaderField& a, const HeaderField& b) {
                   return a.name == b.name && a.value == b.value;
                 }),
      "a rewritten head has the same fields");
}

}  // namespace

void check_head(const RequestHead& head) {
  check_target(head);
  check_fields(head);
  check_framing(head);
  check_decoding(head);
  check_rewritten(head);
}

}  // namespace writ::fuzz
