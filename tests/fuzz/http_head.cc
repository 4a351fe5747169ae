#include "service/http/message/head.h"

#include <algorithm>

#include "tests/fuzz/head_checks.h"
#include "tests/fuzz/property.h"
#include "tests/fuzz/targets.h"

namespace writ::fuzz {
namespace {

struct Scanned {
  std::size_t size = 0;
  int status = 0;

  bool operator==(const Scanned&) const = default;
};

Scanned scan(std::string_view bytes, std::size_t step, const HttpLimits& limits) {
  HeadScanner scanner(limits);
  std::size_t given = 0;
  while (true) {
    given = std::min(given + step, bytes.size());
    const auto result = scanner.scan(bytes.substr(0, given));
    require(result.size == 0 || !result.refusal, "a head has a size or a refusal");
    require(result.size <= given, "a head ends where its bytes do");
    if (result.refusal || result.size > 0 || given == bytes.size()) {
      return {result.size, result.refusal ? result.refusal->status : 0};
    }
  }
}

void check(std::string_view input, const HttpLimits& limits) {
  const Scanned whole = scan(input, input.size() + 1, limits);
  require(scan(input, 1, limits) == whole, "a head is the same byte by byte");
  require(scan(input, 7, limits) == whole, "a head is the same in pieces");
  if (whole.size == 0) return;
  const std::string_view bytes = input.substr(0, whole.size);
  require(bytes.size() <= limits.head_bytes, "a head is within its limit");
  require(bytes.find("\r\n") <= limits.request_line_bytes, "a request line is within its limit");
  RequestHead head;
  if (const auto refusal = parse_request_head(bytes, limits, &head)) {
    require(refusal->status >= 400 && refusal->status < 600, "a refusal has a status");
    require(!refusal->message.empty(), "a refusal has a message");
    return;
  }
  require(head.fields.size() <= limits.fields, "fields are within their limit");
  check_head(head);
}

}  // namespace

void http_head(std::string_view input) {
  check(input, HttpLimits());
  // Limits that a short input reaches.
  HttpLimits tight;
  tight.request_line_bytes = 40;
  tight.head_bytes = 100;
  tight.fields = 4;
  check(input, tight);
}

}  // namespace writ::fuzz
