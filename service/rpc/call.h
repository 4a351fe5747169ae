#pragma once

#include <google/protobuf/message.h>

#include <chrono>
#include <optional>
#include <string>
#include <string_view>

#include "service/http/message/message.h"
#include "service/rpc/context.h"
#include "service/rpc/router.h"

namespace writ {

/// A method with its handler.
struct RpcMethod {
  const google::protobuf::MethodDescriptor* descriptor = nullptr;
  const google::protobuf::Message* request = nullptr;  ///< The default instance.
  Router::UnaryCall unary;  ///< One of the two is set; in a conversation, this.
  Router::StreamCall stream;
  std::string route;             ///< "/package.Service/Method".
  bool no_side_effects = false;  ///< May be called with GET.
  bool for_anybody = false;      ///< Callers need not say who they are.
};

/// Reads `Connect-Timeout-Ms`: at most 10 digits. Nothing when absent.
std::optional<std::chrono::milliseconds> parse_connect_timeout(
    std::optional<std::string_view> text);

/// Checks `Connect-Protocol-Version`, which must be 1 if it is sent.
void check_connect_version(const RequestHead& head);

/// Makes the context of a call from the headers of its request. `timeout` is the caller's; a unary
/// call never gets more than `options.request_time`.
RequestContext make_context(const HttpRequest& request, const RpcMethod& method,
                            const RouterOptions& options,
                            std::optional<std::chrono::milliseconds> timeout, AnswerNotes* notes);

/// The same for a request that does not call a method of a protobuf service.
RequestContext make_context(const HttpRequest& request, const RouterOptions& options,
                            AnswerNotes* notes, bool for_anybody = false);

/// Takes a place for the caller; keep it while the call or stream runs. Anonymous callers are
/// distinguished by their address. Throws resource_exhausted when there is none; `what` is "calls"
/// or "streams".
SharedPlaces::Place take_place(SharedPlaces* places, const std::string& what,
                               const RequestContext& context);

/// Throws invalid_argument if parts of the request are ignored and the caller wants an error then:
/// `Prefer: handling=strict` (RFC 7240). For calls before anything is changed.
void check_ignored(const RequestContext& context);

}  // namespace writ
