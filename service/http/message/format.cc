#include "service/http/message/format.h"

#include <algorithm>
#include <string_view>
#include <utility>

namespace writ {
namespace {

// Only the statuses that this service uses.
constexpr std::pair<int, std::string_view> kReasons[] = {
    {200, "OK"},
    {201, "Created"},
    {304, "Not Modified"},
    {400, "Bad Request"},
    {401, "Unauthorized"},
    {403, "Forbidden"},
    {404, "Not Found"},
    {405, "Method Not Allowed"},
    {408, "Request Timeout"},
    {409, "Conflict"},
    {410, "Gone"},
    {413, "Content Too Large"},
    {414, "URI Too Long"},
    {415, "Unsupported Media Type"},
    {417, "Expectation Failed"},
    {422, "Unprocessable Content"},
    {429, "Too Many Requests"},
    {431, "Request Header Fields Too Large"},
    {499, "Client Closed Request"},
    {500, "Internal Server Error"},
    {501, "Not Implemented"},
    {503, "Service Unavailable"},
    {504, "Gateway Timeout"},
    {505, "HTTP Version Not Supported"},
};

// Clients ignore the reason phrase, so an unknown status has none (RFC 9112 section 4).
std::string_view reason_of(int status) {
  for (const auto& [known, reason] : kReasons) {
    if (known == status) return reason;
  }
  return "";
}

void append_header(std::string_view name, std::string_view value, std::string* out) {
  out->append(name).append(": ");
  append_one_line(value, out);
  out->append("\r\n");
}

// Everything except the length of the body and the empty line.
void append_head(const HttpResponse& response, const ResponseFraming& form, std::string* out) {
  out->append("HTTP/1.1 ").append(std::to_string(response.status)).append(" ");
  out->append(reason_of(response.status)).append("\r\n");
  for (const auto& [name, value] : response.headers) append_header(name, value, out);
  if (!response.content_type.empty()) append_header("Content-Type", response.content_type, out);
  if (form.close) {
    append_header("Connection", "close", out);
  } else {
    const std::string seconds = std::to_string(form.keep_alive.count());
    append_header("Keep-Alive", "timeout=" + seconds + ", max=1000000", out);
  }
}

}  // namespace

void append_one_line(std::string_view value, std::string* out) {
  const auto begin = static_cast<std::ptrdiff_t>(out->size());
  out->append(value);
  std::replace_if(
      out->begin() + begin, out->end(), [](char c) { return c == '\r' || c == '\n' || c == '\0'; },
      ' ');
}

void append_answer(const HttpResponse& response, const ResponseFraming& form, std::string* out) {
  append_head(response, form, out);
  // Also for 304: without it, cpp-httplib's client waits for a body.
  append_header("Content-Length", std::to_string(response.body.size()), out);
  out->append("\r\n");
  if (!form.head_only) out->append(response.body);
}

void append_stream_head(const HttpResponse& response, const ResponseFraming& form, bool chunked,
                        std::string* out) {
  append_head(response, form, out);
  if (chunked) append_header("Transfer-Encoding", "chunked", out);
  out->append("\r\n");
}

}  // namespace writ
