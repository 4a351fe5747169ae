#include "service/rpc/unary.h"

#include <google/protobuf/arena.h>

#include <algorithm>
#include <array>
#include <optional>

#include "schema/text/base64.h"
#include "service/http/message/etag.h"
#include "service/http/message/gzip.h"
#include "service/http/message/percent.h"
#include "service/http/message/stream_broken.h"
#include "service/rpc/compression.h"
#include "service/rpc/error_answer.h"
#include "service/rpc/message_bytes.h"

namespace writ {
namespace {

constexpr std::size_t kArenaBlock = 4096;
constexpr std::size_t kNextBlock = 8192;
// malloc cleans up each time that a larger block is freed.
constexpr std::size_t kLargestNextBlock = 32768;

// An encoded request message, from a body or from a query.
struct UnaryInput {
  Codec codec = Codec::kProto;
  std::string_view bytes;
  std::string_view encoding;
};

void set_notes(const AnswerNotes& notes, HttpResponse& response) {
  for (const auto& [name, value] : notes.headers) response.set_header(name, value);
  for (const auto& [name, value] : notes.trailers) response.set_header("Trailer-" + name, value);
  std::string warning = notes.warning_header();
  if (!warning.empty()) response.set_header("Warning", std::move(warning));
  response.record.key = notes.log_key;
}

void set_message(Codec codec, std::string encoded, bool compress, HttpResponse& response) {
  response.status = 200;
  response.content_type = codec == Codec::kJson ? "application/json" : "application/proto";
  response.body = std::move(encoded);
  if (compress && worth_compressing(response.body.size())) {
    response.body = gzip(response.body);
    response.set_header("Content-Encoding", "gzip");
  }
}

void call_unary(const RpcMethod& method, const RouterOptions& options, const UnaryInput& input,
                const HttpRequest& request, AnswerNotes* notes, HttpResponse& response) {
  check_connect_version(request.head);
  const auto timeout = parse_connect_timeout(request.head.find("Connect-Timeout-Ms"));
  RequestContext context = make_context(request, method, options, timeout, notes);
  response.record.actor = context.caller.name;
  const SharedPlaces::Place place = take_place(request.calls, "calls", context);
  check_body_is_here(request, options.max_message_bytes, notes);
  MessageBytes bytes(input.bytes, is_gzip(input.encoding), context, options);
  // A request is many small messages. An arena keeps them together, and the first block is enough
  // for most requests.
  std::array<char, kArenaBlock> block;
  google::protobuf::ArenaOptions arena_options;
  arena_options.initial_block = block.data();
  arena_options.initial_block_size = block.size();
  // For a large request, the second block holds most of the rest.
  arena_options.start_block_size =
      std::clamp(8 * bytes.get().size(), kNextBlock, kLargestNextBlock);
  arena_options.max_block_size = kLargestNextBlock;
  google::protobuf::Arena arena(arena_options);
  google::protobuf::Message* const message = method.request->New(&arena);
  bytes.decode(input.codec, context, message);
  const bool compress = accepts_gzip(request.head.field("Accept-Encoding"));
  const auto send = [&](std::string encoded) {
    // If the caller has given up, a late read is useless. But a write that happened is reported.
    if (method.no_side_effects) context.keep_going();
    if (request.head.method != "POST" && set_etag(request.head, encoded, response)) return;
    set_message(input.codec, std::move(encoded), compress, response);
  };
  method.unary(context, *message, {input.codec, std::ref(send)});
  response.record.code = "ok";
}

// The parameters of a GET (the Connect protocol's "Unary-Get-Request"), decoded.
struct GetQuery {
  std::optional<std::string> message;
  std::optional<std::string> encoding;
  std::optional<std::string> compression;
  std::optional<std::string> connect;
  std::optional<std::string> base64;

  // Null for an unknown name.
  std::optional<std::string>* find(std::string_view name) {
    if (name == "message") return &message;
    if (name == "encoding") return &encoding;
    if (name == "compression") return &compression;
    if (name == "connect") return &connect;
    if (name == "base64") return &base64;
    return nullptr;
  }
};

ConnectError bad_query(const std::string& rule) {
  return {Code::kInvalidArgument, "invalid query: " + rule};
}

GetQuery parse_query(std::string_view query) {
  auto parameters = decode_query(query);
  if (!parameters) throw bad_query("a percent sign must be followed by two hexadecimal digits");
  GetQuery out;
  for (auto& [name, value] : *parameters) {
    std::optional<std::string>* const parameter = out.find(name);
    if (parameter == nullptr) continue;
    // Two programs could use different ones.
    if (*parameter) throw bad_query(name + " is given twice");
    *parameter = std::move(value);
  }
  return out;
}

// Checks the query and stores the message's bytes in `query->message`.
UnaryInput read_query(GetQuery* query) {
  if (!query->connect.value_or("").empty() && query->connect != "v1") {
    throw bad_query("connect must be v1");
  }
  if (query->encoding != "proto" && query->encoding != "json") {
    throw bad_query("encoding must be proto or json");
  }
  if (!query->message) throw bad_query("message is missing");
  if (query->base64 == "1") {
    auto bytes = decode_base64(*query->message);
    if (!bytes) throw bad_query("message must be base64");
    query->message = std::move(*bytes);
  } else if (!query->base64.value_or("").empty() && query->base64 != "0") {
    throw bad_query("base64 must be 1");
  }
  const Codec codec = query->encoding == "json" ? Codec::kJson : Codec::kProto;
  return {codec, *query->message,
          query->compression ? std::string_view(*query->compression) : std::string_view()};
}

template <class Call>
void answer(const RouterOptions& options, const HttpRequest& request, HttpResponse& response,
            const Call& call) {
  AnswerNotes notes;
  try {
    call(&notes);
  } catch (...) {
    answer_error(to_connect_error(std::current_exception(), request.request_id, options), response);
  }
  set_notes(notes, response);
}

void call_api(const Router::Api& api, const RouterOptions& options, const HttpRequest& request,
              std::string_view path, AnswerNotes* notes, HttpResponse& response) {
  const RequestContext context = make_context(request, options, notes);
  response.record.actor = context.caller.name;
  const bool is_stream = api.is_stream && api.is_stream(request);
  const SharedPlaces::Place place = take_place(is_stream ? request.streams : request.calls,
                                               is_stream ? "streams" : "calls", context);
  check_body_is_here(request, options.max_message_bytes, notes);
  const MessageBytes bytes(request.body, is_gzip(request.head.field("Content-Encoding")), context,
                           options);
  api.call(context, path, bytes.get(), response);
  if (response.record.code.empty())
    response.record.code = response.status < 400 ? "ok" : std::to_string(response.status);
}

}  // namespace

void answer_api(const Router::Api& api, const RouterOptions& options, const HttpRequest& request,
                std::string_view path, HttpResponse& response) {
  AnswerNotes notes;
  try {
    call_api(api, options, request, path, &notes, response);
  } catch (const StreamBroken&) {
    throw;
  } catch (...) {
    const ConnectError error =
        to_connect_error(std::current_exception(), request.request_id, options);
    response.record.code = code_name(error.code());
    response.status = http_status(error.code());
    api.fail(error, response);
  }
  set_notes(notes, response);
}

void answer_unary_post(const RpcMethod& method, const RouterOptions& options, const Wire& wire,
                       const HttpRequest& request, HttpResponse& response) {
  answer(options, request, response, [&](AnswerNotes* notes) {
    const UnaryInput input{wire.codec, request.body, request.head.field("Content-Encoding")};
    call_unary(method, options, input, request, notes, response);
  });
}

void answer_unary_get(const RpcMethod& method, const RouterOptions& options,
                      const HttpRequest& request, HttpResponse& response) {
  answer(options, request, response, [&](AnswerNotes* notes) {
    GetQuery query = parse_query(request.head.query);
    const UnaryInput input = read_query(&query);
    call_unary(method, options, input, request, notes, response);
  });
  // The answer may change at any time, so a cache must ask again.
  response.set_header("Cache-Control", "no-cache");
  response.set_header("Vary", "Accept-Encoding");
}

}  // namespace writ
