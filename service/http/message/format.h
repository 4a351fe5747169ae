#pragma once

#include <chrono>
#include <string>
#include <string_view>

#include "service/http/message/message.h"

namespace writ {

/// The format of one answer.
struct ResponseFraming {
  bool head_only = false;  ///< The request was HEAD.
  bool close = false;      ///< The connection ends after this answer.
  /// How long the connection may be idle; included in the answer unless the connection ends.
  std::chrono::seconds keep_alive{0};
};

/// Appends the value of a header. A line break becomes a space, so that no value can start another
/// header.
void append_one_line(std::string_view value, std::string* out);

/// Appends the answer's head and body to `out`.
void append_answer(const HttpResponse& response, const ResponseFraming& form, std::string* out);

/// Appends the head of an answer whose body follows in pieces: as chunks, or, when not `chunked`,
/// until the connection closes.
void append_stream_head(const HttpResponse& response, const ResponseFraming& form, bool chunked,
                        std::string* out);

}  // namespace writ
