#pragma once

#include <string>

#include "service/http/http1/answer_writer.h"
#include "service/http/http1/request_reader.h"
#include "service/http/net/connection_state.h"
#include "service/http/net/environment.h"
#include "service/http/net/socket.h"

namespace writ {

/// One client's connection: reads requests and has them answered, until it ends. `serve` runs on
/// the connection's thread; the other functions are safe from any thread.
class HttpConnection {
 public:
  /// `tls`: the client must use TLS.
  HttpConnection(int fd, std::string peer, bool tls, ConnectionEnvironment& environment);

  /// Returns when the connection must be closed.
  void serve();

  const std::string& peer() const { return peer_; }
  const ConnectionState& state() const { return state_; }

  /// Ends the connection soon. A request that has not started gets 503, unless the server stops.
  void evict();
  /// Evicts an idle connection, but until `end_grace` it waits for a request to reject. A client
  /// whose write fails would never read the 503.
  void evict_with_grace();
  void end_grace();
  /// Call it before `serve`: the client gets only 503, or GOAWAY with HTTP/2.
  void reject();
  bool rejected() const { return rejected_; }
  /// Closes the connection at once, whatever it is doing.
  void abort() { socket_.shut_both(); }

 private:
  enum class Outcome { kNextRequest, kNoRequest, kClose, kCloseGently, kHttp2 };

  Outcome begin_tls();
  Outcome serve_request();
  Outcome answer();
  Outcome refuse(const HttpRefusal& refusal, std::string method);
  void rest();

  ConnectionEnvironment& environment_;
  Socket socket_;
  const std::string peer_;
  ConnectionState state_;
  HttpRequest request_;
  RequestReader reader_;
  AnswerWriter writer_;
  std::atomic<bool> handshaking_ = false, in_grace_ = false;
  bool rejected_ = false;
  bool answered_ = false;  // at least one request
};

/// The answer for a client that gets no connection: 503 with Retry-After.
std::string busy_answer();

}  // namespace writ
