#pragma once

#include <string>
#include <string_view>

namespace writ {

/// The id of a request: the client's own when that has 1 to 128 printable ASCII characters, else a
/// new random one.
std::string request_id_for(std::string_view sent);

/// The trace id in a `traceparent` header (W3C Trace Context, section 3.2); "" when that is
/// malformed.
std::string_view trace_id_of(std::string_view traceparent);

}  // namespace writ
