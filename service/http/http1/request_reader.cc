#include "service/http/http1/request_reader.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <cstring>

#include "service/http/http1/body.h"

namespace writ {
namespace {

using std::chrono::steady_clock;

// The first bytes of a client that knows that the server supports HTTP/2; more follow (RFC 9113
// section 3.4).
constexpr std::string_view kHttp2Preface = "PRI * HTTP/2.0\r\n\r\n";
constexpr std::size_t kFirstCapacity = 4 * 1024;
constexpr std::size_t kLeastRead = 1024;
constexpr std::size_t kChunkedRead = 4 * 1024;

}  // namespace

RequestReader::RequestReader(ConnectionEnvironment& environment, Socket& socket,
                             ConnectionState& state)
    : environment_(environment),
      options_(environment.options),
      socket_(socket),
      state_(state),
      input_(new char[kFirstCapacity]),
      capacity_(kFirstCapacity),
      body_(environment.memory, ConnectionEnvironment::kKeptBytes) {}

RequestReader::Arrival RequestReader::read_head(RequestHead* head, HttpRefusal* refusal) {
  HeadScanner scanner(options_.limits);
  Deadline deadline{};
  while (true) {
    if (unread().substr(0, 2) == "\r\n") begin_ += 2;  // RFC 9112 section 2.2
    if (!unread().empty() && unread() != "\r") {
      const HeadScanner::Result result = scanner.scan(unread());
      head_size_ = result.size;
      if (head_bytes() == kHttp2Preface) return Arrival::kHttp2;
      auto refused = result.refusal;
      if (result.size > 0) refused = parse_request_head(head_bytes(), options_.limits, head);
      if (refused) {
        *refusal = *refused;
        return Arrival::kMalformed;
      }
      if (result.size > 0) return Arrival::kWhole;
    }
    if (deadline == Deadline{} && !unread().empty()) {
      state_.begin_wait(ConnectionState::Phase::kReadingHead);
      deadline = state_.waiting_since() + options_.head_time;
    }
    make_input_room(kLeastRead);
    char* const to = input_.get() + end_;
    const std::size_t room = capacity_ - end_;
    const Transfer received = unread().empty() ? socket_.receive_patiently(to, room)
                                               : socket_.receive(to, room, deadline);
    end_ += received.size;
    if (received.status == Socket::Status::kOk) continue;
    *refusal = {408, "the request head did not arrive in time"};
    const bool late = received.status == Socket::Status::kTimeout && !unread().empty();
    return late ? Arrival::kLate : Arrival::kGone;
  }
}

RequestReader::Arrival RequestReader::read_body(HttpRequest* request) {
  const Deadline deadline = request->received + options_.request_time;
  used_ = head_size_;
  if (request->head.chunked) return read_chunked_body(deadline, request);
  const std::uint64_t size = request->head.content_length.value_or(0);
  if (size > options_.limits.body_bytes) return Arrival::kTooLarge;
  return read_sized_body(static_cast<std::size_t>(size), deadline, request);
}

RequestReader::Arrival RequestReader::read_sized_body(std::size_t size, Deadline deadline,
                                                      HttpRequest* request) {
  const std::string_view have = after_head().substr(0, size);
  used_ += have.size();
  if (have.size() == size) {
    request->body = have;
    return Arrival::kWhole;
  }
  if (!invite_body(request->head)) return Arrival::kGone;
  std::string& body = body_.bytes();
  body.assign(have);
  state_.begin_wait(ConnectionState::Phase::kReadingBody);
  std::size_t filled = have.size();
  while (filled < size) {
    if (filled == body.size()) {
      // Doubles, so that a client gets memory only for what it has really sent.
      const std::size_t room = std::min(size, std::max(filled * 2, kFirstCapacity));
      if (!body_.reserve(room)) return Arrival::kNoMemory;
      body.resize(room);
    }
    const auto received = socket_.receive(body.data() + filled, body.size() - filled, deadline);
    filled += received.size;
    state_.excuse(received.size);
    if (received.status == Socket::Status::kTimeout) return Arrival::kLate;
    if (received.status == Socket::Status::kClosed) return Arrival::kGone;
  }
  request->body = body;
  return Arrival::kWhole;
}

RequestReader::Arrival RequestReader::read_chunked_body(Deadline deadline, HttpRequest* request) {
  if (!invite_body(request->head)) return Arrival::kGone;
  if (capacity_ - begin_ - head_size_ < kChunkedRead) {
    make_input_room(kChunkedRead);
    // The bytes may have moved, so the views of the head must be renewed.
    parse_request_head(head_bytes(), options_.limits, &request->head);
  }
  ChunkedDecoder decoder(options_.limits.body_bytes);
  std::string& body = body_.bytes();
  body.clear();
  state_.begin_wait(ConnectionState::Phase::kReadingBody);
  while (true) {
    std::size_t consumed = 0;
    if (!body_.reserve(body.size() + after_head().size())) return Arrival::kNoMemory;
    switch (decoder.feed(after_head(), &consumed, &body)) {
      case ChunkedDecoder::Status::kDone:
        used_ = head_size_ + consumed;
        request->body = body;
        return Arrival::kWhole;
      case ChunkedDecoder::Status::kBad:
        return Arrival::kMalformed;
      case ChunkedDecoder::Status::kTooLarge:
        return Arrival::kTooLarge;
      case ChunkedDecoder::Status::kMore:
        break;
    }
    end_ = begin_ + head_size_;
    const auto received = socket_.receive(input_.get() + end_, capacity_ - end_, deadline);
    end_ += received.size;
    state_.excuse(received.size);
    if (received.status == Socket::Status::kTimeout) return Arrival::kLate;
    if (received.status == Socket::Status::kClosed) return Arrival::kGone;
  }
}

// Tells a client that waits for permission to send its body.
bool RequestReader::invite_body(const RequestHead& head) {
  if (!head.expect_continue || !after_head().empty()) return true;
  const Deadline deadline = steady_clock::now() + options_.write_time;
  return socket_.send("HTTP/1.1 100 Continue\r\n\r\n", deadline) == Socket::Status::kOk;
}

void RequestReader::next() {
  begin_ += used_;
  head_size_ = used_ = 0;
  if (begin_ == end_) begin_ = end_ = 0;
  if (begin_ == end_ && capacity_ > ConnectionEnvironment::kKeptBytes) {
    input_.reset(new char[kFirstCapacity]);
    capacity_ = kFirstCapacity;
  }
  if (body_.bytes().capacity() > ConnectionEnvironment::kKeptBytes) drop_body();
}

// Makes room for more bytes after end_, if possible by moving the bytes to the front.
void RequestReader::make_input_room(std::size_t size) {
  if (capacity_ - end_ >= size) return;
  const std::size_t kept = end_ - begin_;
  if (capacity_ - kept < size) {
    const std::size_t capacity = std::max(capacity_ * 2, kept + size);
    std::unique_ptr<char[]> larger(new char[capacity]);
    std::memcpy(larger.get(), input_.get() + begin_, kept);
    input_ = std::move(larger);
    capacity_ = capacity;
  } else {
    std::memmove(input_.get(), input_.get() + begin_, kept);
  }
  begin_ = 0;
  end_ = kept;
}

}  // namespace writ
