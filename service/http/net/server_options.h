#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <string_view>
#include <vector>
#include "service/http/admission/limits.h"
#include "service/http/message/message.h"
#include "service/http/net/listen_address.h"
#include "service/http/tls/certificate.h"

namespace writ {

struct HttpServerOptions {
  std::vector<ListenAddress> listen{ListenAddress{}};  ///< One at least.
  std::shared_ptr<Certificate> certificate;            ///< Null: no TLS.
  HttpLimits limits;
  std::size_t max_connections = 1024;
  /// For bodies that are still arriving, and for data made from them. At least eight times the
  /// largest body.
  std::size_t body_memory = 256 * 1024 * 1024;
  std::chrono::milliseconds head_time{10'000};     ///< For a request's head, from its first byte.
  std::chrono::milliseconds request_time{30'000};  ///< For a request's body.
  std::chrono::milliseconds write_time{
      30'000};  ///< For sending one answer, or one piece of a stream.
  std::chrono::milliseconds idle_time{
      60'000};  ///< Between requests; the first may take `head_time`.
  /// While all connections are taken: who is late with a head or a body, or in taking an answer, by
  /// more than this may be closed to let another in.
  std::chrono::milliseconds late_time{3'000};
  /// While all connections are taken and none is idle or late: a client that has been sending its
  /// request for this long, and is not finished, may be disconnected to let another in.
  std::chrono::milliseconds crowded_time{250};
  std::size_t stack_bytes = 512 * 1024;  ///< Of a connection's thread; only touched pages cost.

  /// Whether the handler of this path reads its body itself and answers while it still arrives.
  /// Only HTTP/2 can do that; otherwise the handler gets the complete body. Unset: none does.
  std::function<bool(std::string_view path)> converses;
  /// Called after each answer was sent, from the connection's thread; may be unset.
  std::function<void(const RequestRecord&)> log;
  /// Gets what clients must not see: the text of an unexpected exception.
  std::function<void(std::string_view request_id, std::string_view what)> log_failure;
};

}  // namespace writ
