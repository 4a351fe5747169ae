#pragma once

#include <string>
#include <string_view>

#include "service/http/message/message.h"

namespace writ {

/// Turns `response` into a JSON error of the HTTP server itself, with the Connect code that fits
/// the status.
void fill_error(int status, std::string_view message, HttpResponse& response);

/// The current `Date` (RFC 9110 section 6.6.1), made once a second.
const std::string& date_text();

}  // namespace writ
