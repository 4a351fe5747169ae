#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

#include "service/http/admission/body_buffer.h"
#include "service/http/admission/memory_budget.h"
#include "service/http/http2/http2_answer.h"
#include "service/http/http2/ready_streams.h"
#include "service/http/message/body_pieces.h"
#include "service/http/message/head.h"
#include "service/http/message/message.h"
#include "service/http/net/environment.h"
#include "service/http/net/socket.h"

namespace writ {

/// One request of an HTTP/2 connection while it arrives, and its answer. Used by the connection's
/// thread; while the phase is kRunning, a worker uses `request` and `answer`, too.
struct Http2Stream {
  enum class Phase {
    kReceiving,  ///< The request is not whole.
    kWaiting,    ///< It is, and waits for a worker.
    kRunning,    ///< A worker makes the answer.
    kAnswered,   ///< The answer is whole, but may not be sent yet.
  };

  /// All must outlive this.
  Http2Stream(std::int32_t number, std::string_view peer, ConnectionEnvironment& shared,
              ReadyStreams& ready);
  Http2Stream(const Http2Stream&) = delete;
  Http2Stream& operator=(const Http2Stream&) = delete;

  /// Fills `request` from the fields, which must be complete. Its `reader` is set when the handler
  /// need not wait for the body.
  std::optional<HttpRefusal> take_head();
  /// Adds to the body. False when the server refuses it; `request` then says why.
  [[nodiscard]] bool take_body(std::string_view bytes);
  /// Tells the worker that the client is gone.
  void abandon();

  const std::int32_t id;
  ConnectionEnvironment& environment;
  FieldHead fields;
  BodyBuffer body;
  BodyPieces pieces;  ///< The body instead, where the handler reads it itself.
  HttpRequest request;
  Http2Answer answer;
  Phase phase = Phase::kReceiving;
  Deadline deadline = Deadline::max();  ///< For the rest of the request or of the answer.
  bool submitted = false;               ///< The answer's head is on its way.
  bool closed = false;                  ///< The protocol has forgotten the stream.
  MemoryBudget::Share unread;           ///< Memory of a whole answer.
  std::size_t unsent = 0;               ///< Bytes of a whole answer that were not sent.
  std::size_t sent = 0;                 ///< Bytes of the answer's frames.
};

}  // namespace writ
