#pragma once

#include <google/protobuf/message.h>

#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <utility>

#include "service/rpc/codec.h"

namespace writ {

/// Receives the one answer of a unary call.
struct MessageSink {
  Codec codec;
  std::function<void(std::string encoded)> send;

  void operator()(const google::protobuf::Message& message) const {
    send(encode_message(codec, message));
  }
};

/// A message that many streams send. Encoded once for each codec, when first needed.
class SharedMessage {
 public:
  explicit SharedMessage(std::unique_ptr<const google::protobuf::Message> message)
      : message_(std::move(message)) {}
  const std::string& as_proto() const;
  const std::string& as_json() const;

 private:
  const std::unique_ptr<const google::protobuf::Message> message_;
  mutable std::once_flag proto_once_, json_once_;
  mutable std::string proto_, json_;
};

/// Receives the answers of a streaming call; `MessageStream` is its typed form.
class StreamSink {
 public:
  virtual ~StreamSink() = default;
  virtual bool send(const SharedMessage& message) = 0;
  virtual bool send(const google::protobuf::Message& message) = 0;
  virtual bool alive() = 0;
};

/// The answers of a server-streaming call, as a handler sees them.
template <class Response>
class MessageStream {
 public:
  explicit MessageStream(StreamSink& sink) : sink_(sink) {}
  /// Sends a message at once. False when the handler should return: the client is gone or too slow,
  /// or the server is stopping. Throws deadline_exceeded once the caller has stopped waiting.
  [[nodiscard]] bool send(const Response& response) { return sink_.send(response); }
  /// The same with a Response that many streams send.
  [[nodiscard]] bool send(const SharedMessage& response) { return sink_.send(response); }
  /// Whether the handler should continue. Call it every few seconds between messages. A client that
  /// disappears without closing is noticed within 15 s.
  [[nodiscard]] bool alive() { return sink_.alive(); }

 private:
  StreamSink& sink_;
};

}  // namespace writ
