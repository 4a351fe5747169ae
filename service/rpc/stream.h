#pragma once

#include "service/http/message/message.h"
#include "service/rpc/call.h"
#include "service/rpc/error.h"
#include "service/rpc/wire.h"

namespace writ {

/// Answers a request whose messages come in frames: Connect streaming, gRPC and gRPC-Web.
void answer_framed(const RpcMethod& method, const RouterOptions& options, const Wire& wire,
                   const HttpRequest& request, HttpResponse& response);

/// Turns `response` into an error in the format of the request's protocol; JSON when there is none.
void answer_error_to(const HttpRequest& request, const ConnectError& error, HttpResponse& response);

}  // namespace writ
