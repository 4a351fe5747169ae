#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "service/http/admission/memory_budget.h"
#include "service/http/message/message.h"
#include "service/rpc/codec.h"
#include "service/rpc/context.h"

namespace writ {

struct RouterOptions;

/// The smallest budget for all requests' bodies with which messages of up to this size can be
/// parsed.
std::size_t least_body_memory(std::size_t max_message_bytes);

/// Throws ConnectError when the server did not accept the body. `limit` is named in the error.
void check_body_is_here(const HttpRequest& request, std::size_t limit, AnswerNotes* notes);

/// The decompressed bytes of a request's message. Reserves memory in the server's budget for them
/// and for the parsed message, so it must outlive that message.
class MessageBytes {
 public:
  /// Decompresses `bytes` if they are gzip. Waits for memory, but not beyond the context's
  /// deadline. `bytes` must outlive this. Throws when they are too large or damaged, or when there
  /// is no memory.
  MessageBytes(std::string_view bytes, bool gzip, const RequestContext& context,
               const RouterOptions& options);
  ~MessageBytes();
  MessageBytes(const MessageBytes&) = delete;
  MessageBytes& operator=(const MessageBytes&) = delete;

  std::string_view get() const { return bytes_; }
  /// Decodes them into `message`, which is on an arena. Throws when they are malformed, when the
  /// message needs more memory than the budget has, and at the deadline. From then on the context
  /// can reserve memory for additions on the arena, as long as this and the arena exist.
  void decode(Codec codec, RequestContext& context, google::protobuf::Message* message);

 private:
  void book(std::size_t needed, const RequestContext& context);
  void take_memory(std::size_t size, const RequestContext& context, const RouterOptions& options);

  MemoryBudget::Share memory_;  // first, so that it is given back last
  std::string inflated_;
  std::string_view bytes_;
  bool trim_ = false;
};

}  // namespace writ
