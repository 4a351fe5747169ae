#include "service/rpc/message_bytes.h"

#include <algorithm>
#include <chrono>
#include <variant>

#include "schema/json/parsed_size.h"
#include "service/http/message/gzip.h"
#include "service/rpc/call.h"
#include "service/rpc/error.h"
#include "service/rpc/free_memory.h"
#include "service/rpc/router.h"

namespace writ {
namespace {

// Smaller messages do not use the budget.
constexpr std::size_t kSmallMessage = 4 * 1024;
// A message takes about this many times its own size when it is parsed: 30 for pods in JSON, 32 for
// unknown fields, which are not on the arena. Empty parts take up to 120; see `book`.
constexpr std::size_t kParsedSize = 32;
// How much memory a small message may use without the budget.
constexpr std::size_t kSmallParsed = 256 * 1024;
// After a message that took this much, malloc returns its free memory to the system.
constexpr std::size_t kTrimmed = 8 * 1024 * 1024;

ConnectError too_large(std::size_t limit) {
  ConnectError error(Code::kResourceExhausted,
                     "the message is larger than the limit of " + std::to_string(limit) + " bytes");
  error.too_large = true;
  return error;
}

ConnectError short_of_memory(AnswerNotes* notes) {
  notes->headers.emplace_back("Retry-After", "1");
  return {Code::kResourceExhausted,
          "the server has no memory left for a request of this size; try again soon"};
}

/// A JSON document, unlike a method's message, is copied twice on its way into an object.
std::size_t memory_for_body(std::string_view body, const RequestContext& context) {
  const std::size_t usual = body.size() * kParsedSize;
  if (context.method != nullptr || body.size() <= kSmallMessage) return usual;
  return std::max(usual, 3 * parsed_size(body));
}

bool is_too_large(const std::variant<std::string, GzipError>& result) {
  const GzipError* const error = std::get_if<GzipError>(&result);
  return error != nullptr && *error == GzipError::kTooLarge;
}

}  // namespace

MessageBytes::MessageBytes(std::string_view bytes, bool gzip, const RequestContext& context,
                           const RouterOptions& options)
    : bytes_(bytes) {
  const std::size_t limit =
      context.method != nullptr && context.method->server_streaming()
          ? std::min(options.max_message_bytes, options.max_stream_request_bytes)
          : options.max_message_bytes;
  if (bytes.size() > limit) throw too_large(limit);
  if (!gzip || bytes.empty()) {
    take_memory(memory_for_body(bytes, context), context, options);
    return;
  }
  // The size is unknown before decompressing. Most messages are small.
  auto result = gunzip(bytes, std::min(limit, kSmallMessage));
  if (is_too_large(result) && limit > kSmallMessage) {
    take_memory(limit * kParsedSize, context, options);
    result = gunzip(bytes, limit);
  }
  if (is_too_large(result)) throw too_large(limit);
  if (std::holds_alternative<GzipError>(result))
    throw ConnectError(Code::kInvalidArgument, "the body is not valid gzip");
  inflated_ = std::get<std::string>(std::move(result));
  bytes_ = inflated_;
  memory_.shrink(memory_for_body(bytes_, context));
}

void MessageBytes::take_memory(std::size_t size, const RequestContext& context,
                               const RouterOptions& options) {
  MemoryBudget* const budget = context.http->memory;
  if (budget == nullptr || size <= kSmallMessage * kParsedSize) return;
  const auto patience = context.http->received + options.request_time;
  auto share = budget->wait_for(size, std::min(context.deadline, patience));
  if (!share) throw short_of_memory(context.notes);
  memory_ = std::move(*share);
  trim_ = memory_.bytes() >= kTrimmed;
}

MessageBytes::~MessageBytes() {
  if (!trim_) return;
  std::string().swap(inflated_);
  release_free_memory();
}

void MessageBytes::decode(Codec codec, RequestContext& context,
                          google::protobuf::Message* message) {
  const google::protobuf::Arena& arena = *message->GetArena();
  const auto needed = [&] {
    // Counted twice, because protobuf builds a map when a handler first reads it.
    return 2 * (arena.SpaceAllocated() + bytes_.size());
  };
  const auto keep_going = [&] {
    context.check_deadline();
    book(needed(), context);
  };
  decode_message(codec, bytes_, message, context.notes, keep_going);
  check_ignored(context);
  keep_going();
  // Encoding the answer builds a sorted list of each map, and the text.
  context.book_memory = [this, &arena, &context] { book(3 * arena.SpaceAllocated(), context); };
  if (memory_.bytes() == 0) return;
  std::size_t kept = needed();
  // Unknown fields are not on the arena. Counting them takes time where there are many others.
  if (codec == Codec::kProto)
    kept = std::max(kept, arena.SpaceAllocated() > 8 * bytes_.size()
                              ? kParsedSize * bytes_.size()
                              : message->SpaceUsedLong() + bytes_.size());
  memory_.shrink(kept);
}

// Reserves what parsing needs beyond the estimate.
void MessageBytes::book(std::size_t needed, const RequestContext& context) {
  MemoryBudget* const budget = context.http->memory;
  if (budget == nullptr || needed <= kSmallParsed) return;
  // The rest is for others, and for the body itself.
  if (needed > budget->bytes() / 4 * 3)
    throw ConnectError(Code::kResourceExhausted,
                       "the message has more parts than this server has memory for; send fewer at"
                       " a time");
  if (!budget->grow_work(memory_, needed)) throw short_of_memory(context.notes);
  trim_ = trim_ || memory_.bytes() >= kTrimmed;
}

std::size_t least_body_memory(std::size_t max_message_bytes) {
  return 2 * kParsedSize * max_message_bytes;  // one message may take half of it
}

void check_body_is_here(const HttpRequest& request, std::size_t limit, AnswerNotes* notes) {
  switch (request.missing) {
    case HttpRequest::Missing::kNothing:
      return;
    case HttpRequest::Missing::kTooLarge:
      throw too_large(limit);
    case HttpRequest::Missing::kNoMemory:
      throw short_of_memory(notes);
  }
}

}  // namespace writ
