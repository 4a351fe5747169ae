#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "service/http/admission/limits.h"

namespace writ {

/// Why a request was refused before its handler was called.
struct HttpRefusal {
  int status;                ///< The HTTP status to answer with.
  std::string_view message;  ///< For people; a literal.
};

struct HeaderField {
  std::string_view name;   ///< As sent.
  std::string_view value;  ///< Without the white space around it.
};

/// A request head that passed every check. The views point into the bytes it was parsed from.
struct RequestHead {
  std::string_view method;
  std::string_view path;   ///< Raw, starting with '/', or "*".
  std::string_view query;  ///< Raw, without the '?'; empty when absent.
  std::string_view host;   ///< `Host` as sent; empty only when HTTP/1.0 left it out.
  bool http_1_0 = false;
  bool keep_alive = true;
  bool chunked = false;
  bool expect_continue = false;
  std::optional<std::uint64_t> content_length;
  std::vector<HeaderField> fields;

  /// The value of the first field with this name, whatever its case; "" when absent.
  std::string_view field(std::string_view name) const;
  /// Like `field`, but tells an absent field from an empty one.
  std::optional<std::string_view> find(std::string_view name) const;
};

/// Finds the end of a head in bytes that arrive in pieces. Refuses early what can never become a
/// valid head, so that the server does not wait for a hostile client.
class HeadScanner {
 public:
  struct Result {
    std::size_t size = 0;  ///< Bytes of the whole head with its empty line; 0 when more are needed.
    std::optional<HttpRefusal> refusal;
  };

  explicit HeadScanner(const HttpLimits& limits) : limits_(&limits) {}

  /// `buffer` starts with the head and contains the bytes of all earlier calls.
  Result scan(std::string_view buffer);

 private:
  const HttpLimits* limits_;
  std::size_t line_start_ = 0;
  std::size_t scanned_ = 0;
};

/// Parses and checks a whole head (request line to empty line, as `HeadScanner` measured it) into
/// `out`, which is cleared first. Returns the refusal, or nothing when the head is valid. Stricter
/// than RFC 9112 wherever two readers could disagree: lines end in CR LF, no white space before a
/// colon, no folded lines, no control characters, one Host, one Content-Length of digits only,
/// `chunked` as the only transfer coding and never with a Content-Length, and only one value for
/// each field that identifies the caller or says how to read the body.
std::optional<HttpRefusal> parse_request_head(std::string_view bytes, const HttpLimits& limits,
                                              RequestHead* out);

/// The head of an HTTP/2 request, which arrives field by field. The same limits and checks as
/// above.
class FieldHead {
 public:
  /// `limits` must outlive this.
  explicit FieldHead(const HttpLimits& limits) : limits_(&limits) {}

  /// Adds a field, or `:method`, `:path`, `:authority` or `:scheme`. Stores nothing more once the
  /// head is over a limit.
  void add(std::string_view name, std::string_view value);
  /// The memory it uses.
  std::size_t size() const { return bytes_.size(); }
  /// Checks the whole head. The views of `out` point into this.
  std::optional<HttpRefusal> finish(RequestHead* out) const;

 private:
  const HttpLimits* limits_;
  std::string bytes_;                                       // names and values, without a gap
  std::vector<std::pair<std::size_t, std::size_t>> sizes_;  // of each name and its value
  std::size_t fields_ = 0;                                  // without the pseudo-header fields
  std::optional<HttpRefusal> refusal_;
};

/// Compares ASCII texts and ignores case.
bool equals_ignore_case(std::string_view a, std::string_view b);

/// Without the spaces and tabs around it.
std::string_view trim_blanks(std::string_view text);

}  // namespace writ
