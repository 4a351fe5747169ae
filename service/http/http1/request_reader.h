#pragma once

#include <cstddef>
#include <memory>
#include <string_view>

#include "service/http/admission/body_buffer.h"
#include "service/http/message/head.h"
#include "service/http/message/message.h"
#include "service/http/net/connection_state.h"
#include "service/http/net/environment.h"
#include "service/http/net/socket.h"

namespace writ {

/// Reads the requests of one connection, one after the other, under the server's limits and
/// deadlines. Its results are valid until `next`.
class RequestReader {
 public:
  enum class Arrival { kWhole, kGone, kLate, kMalformed, kTooLarge, kNoMemory, kHttp2 };

  /// All must outlive this.
  RequestReader(ConnectionEnvironment& environment, Socket& socket, ConnectionState& state);

  /// Waits for a request and reads its head into `head`. `refusal` is the answer when the head is
  /// late or malformed. kHttp2: the client uses HTTP/2; continue with `unread`.
  Arrival read_head(RequestHead* head, HttpRefusal* refusal);

  /// Reads the body that `request->head` announces into `request->body`.
  Arrival read_body(HttpRequest* request);

  /// Bytes that were read and belong to the current request or to later ones.
  std::string_view unread() const { return {input_.get() + begin_, end_ - begin_}; }

  /// Frees the body, and returns its memory to the server.
  void drop_body() { body_.drop(); }

  /// Forgets the current request, and frees memory that only a large one needs.
  void next();

 private:
  Arrival read_sized_body(std::size_t size, Deadline deadline, HttpRequest* request);
  Arrival read_chunked_body(Deadline deadline, HttpRequest* request);
  bool invite_body(const RequestHead& head);
  void make_input_room(std::size_t size);

  std::string_view head_bytes() const { return unread().substr(0, head_size_); }
  std::string_view after_head() const { return unread().substr(head_size_); }

  ConnectionEnvironment& environment_;
  const HttpServerOptions& options_;
  Socket& socket_;
  ConnectionState& state_;

  // The bytes read but not yet used are input_[begin_, end_). The views of a head point there.
  std::unique_ptr<char[]> input_;
  std::size_t capacity_;
  std::size_t begin_ = 0;
  std::size_t end_ = 0;
  std::size_t head_size_ = 0;
  std::size_t used_ = 0;  // of input_, from begin_, by the request at hand
  BodyBuffer body_;       // a body that did not arrive together with its head
};

}  // namespace writ
