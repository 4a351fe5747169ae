#include "service/http/http2/http2_stream.h"

#include <chrono>

#include "service/http/message/request_id.h"

namespace writ {
namespace {

// Up to this size, the body of one of many streams does not use the budget.
constexpr std::size_t kSmallBody = 1024;

}  // namespace

Http2Stream::Http2Stream(std::int32_t number, std::string_view peer, ConnectionEnvironment& shared,
                         ReadyStreams& ready)
    : id(number),
      environment(shared),
      fields(shared.options.limits),
      body(shared.memory, kSmallBody),
      answer(number, shared, request, ready) {
  request.peer = peer;
  request.takes_trailers = true;
  request.gate = &answer;
  request.memory = &shared.memory;
  request.calls = &shared.calls;
  request.streams = &shared.streams;
}

std::optional<HttpRefusal> Http2Stream::take_head() {
  const auto refusal = fields.finish(&request.head);
  request.received = std::chrono::steady_clock::now();
  request.request_id = request_id_for(request.head.field("X-Request-Id"));
  deadline = request.received + environment.options.request_time;
  const auto& converses = environment.options.converses;
  if (converses && converses(request.head.path)) request.reader = &pieces;
  return refusal;
}

bool Http2Stream::take_body(std::string_view bytes) {
  const std::size_t limit = environment.options.limits.body_bytes;
  const std::size_t size = body.bytes().size() + bytes.size();
  if (size > limit || request.head.content_length.value_or(0) > limit) {
    request.missing = HttpRequest::Missing::kTooLarge;
  } else if (!body.reserve(size)) {
    request.missing = HttpRequest::Missing::kNoMemory;
  } else {
    body.bytes().append(bytes);
    request.body = body.bytes();
    return true;
  }
  request.body = {};
  body.drop();
  return false;
}

void Http2Stream::abandon() {
  answer.abandon();
  pieces.end();
}

}  // namespace writ
