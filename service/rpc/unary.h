#pragma once

#include "service/http/message/message.h"
#include "service/rpc/call.h"
#include "service/rpc/wire.h"

namespace writ {

/// Answers a Connect unary call by POST.
void answer_unary_post(const RpcMethod& method, const RouterOptions& options, const Wire& wire,
                       const HttpRequest& request, HttpResponse& response);

/// Answers a Connect unary call by GET.
void answer_unary_get(const RpcMethod& method, const RouterOptions& options,
                      const HttpRequest& request, HttpResponse& response);

/// Answers a request with an API of its own, see Router::serve_below. `path` is what comes after
/// the prefix.
void answer_api(const Router::Api& api, const RouterOptions& options, const HttpRequest& request,
                std::string_view path, HttpResponse& response);

}  // namespace writ
