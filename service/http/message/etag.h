#pragma once

#include <string_view>

#include "service/http/message/message.h"

namespace writ {

/// Sets a weak `ETag` for the uncompressed `body`, the same on every server. If `If-None-Match`
/// has it, sets status 304 and returns true (RFC 9110, section 13.1.2).
bool set_etag(const RequestHead& request, std::string_view body, HttpResponse& response);

}  // namespace writ
