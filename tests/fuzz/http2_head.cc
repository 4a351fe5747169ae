#include <algorithm>

#include "service/http/message/head.h"
#include "tests/fuzz/head_checks.h"
#include "tests/fuzz/property.h"
#include "tests/fuzz/targets.h"

namespace writ::fuzz {
namespace {

void check_http2_head(std::string_view input, const HttpLimits& limits) {
  FieldHead fields(limits);
  while (!input.empty()) {
    const std::size_t end = std::min(input.find('\n'), input.size());
    const std::string_view line = input.substr(0, end);
    const std::size_t space = std::min(line.find(' '), line.size());
    fields.add(line.substr(0, space), line.substr(std::min(space + 1, line.size())));
    input.remove_prefix(std::min(end + 1, input.size()));
  }
  require(fields.size() <= limits.head_bytes, "a head is within its limit");
  RequestHead head;
  if (const auto refusal = fields.finish(&head)) {
    require(refusal->status >= 400 && refusal->status < 600, "a refusal has a status");
    require(!refusal->message.empty(), "a refusal has a message");
    return;
  }
  require(head.path.size() + head.query.size() <= limits.request_line_bytes,
          "a target is within its limit");
  require(head.fields.size() <= limits.fields + 1, "fields are within their limit");  // and Host
  check_head(head);
}

}  // namespace

void http2_head(std::string_view input) {
  check_http2_head(input, HttpLimits());
  // Limits that a short input reaches.
  HttpLimits tight;
  tight.request_line_bytes = 40;
  tight.head_bytes = 100;
  tight.fields = 4;
  check_http2_head(input, tight);
}

}  // namespace writ::fuzz
