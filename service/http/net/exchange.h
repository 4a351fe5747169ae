#pragma once

#include <cstddef>

#include "service/http/message/message.h"
#include "service/http/net/environment.h"

namespace writ {

// What all versions of HTTP have in common after a request was read.

/// Calls the handler. False when it threw: the answer is then a 500 with the request id, and the
/// error text is only in the log.
bool run_handler(const ConnectionEnvironment& environment, const HttpRequest& request,
                 HttpResponse& response);

/// Adds the headers that every answer has.
void add_own_headers(const HttpRequest& request, HttpResponse& response);

/// Completes the record of an answer of `sent` bytes, and passes it to the request log.
void log_request(const ConnectionEnvironment& environment, const HttpRequest& request,
                 std::size_t sent, HttpResponse& response);

/// The answer for a client that gets no connection: 503 with Retry-After.
HttpResponse busy_response();

}  // namespace writ
