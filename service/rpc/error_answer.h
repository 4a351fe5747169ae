#pragma once

#include <exception>
#include <string>
#include <string_view>

#include "service/http/message/message.h"
#include "service/rpc/error.h"

namespace writ {

struct RouterOptions;

/// The client's error for an exception: a ConnectError as it is, another one as `options.translate`
/// says, else `internal` with the request id. In that last case, and when PostgreSQL refused a
/// statement, the text goes to the log instead of the client.
ConnectError to_connect_error(std::exception_ptr exception, std::string_view request_id,
                              const RouterOptions& options);

/// The JSON object of an error: code, message, details.
std::string error_json(const ConnectError& error);

/// Makes `response` a JSON error with the HTTP status of the code.
void answer_error(const ConnectError& error, HttpResponse& response);

/// The protocols write base64 without the `=` at the end.
std::string without_padding(std::string base64);

}  // namespace writ
