#include "service/http/http1/answer_writer.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <chrono>

#include "service/http/net/exchange.h"

namespace writ {

AnswerWriter::AnswerWriter(ConnectionEnvironment& environment, Socket& socket,
                           ConnectionState& state, const HttpRequest& request)
    : environment_(environment), socket_(socket), state_(state), request_(request) {}

void AnswerWriter::begin() {
  sent_ = 0;
  broken_ = false;
}

ResponseFraming AnswerWriter::form() const {
  ResponseFraming form;
  form.head_only = request_.head.method == "HEAD";
  form.close = !request_.head.keep_alive || request_.missing != HttpRequest::Missing::kNothing ||
               environment_.stopping.load() || state_.evicted() ||
               (streaming() && request_.head.http_1_0);
  form.keep_alive =
      std::chrono::duration_cast<std::chrono::seconds>(environment_.options.idle_time);
  return form;
}

// What every answer has.
void AnswerWriter::add_headers(const ResponseFraming& form, HttpResponse& response) const {
  add_own_headers(request_, response);
  if (request_.head.http_1_0 && !form.close) response.set_header("Connection", "keep-alive");
}

void AnswerWriter::finish(const ResponseFraming& form, HttpResponse& response) {
  if (streaming()) {
    if (!request_.head.http_1_0) output_.append("0\r\n\r\n");
  } else {
    add_headers(form, response);
    append_answer(response, form, &output_);
    // A slow client may need long, so keep only one copy.
    std::string().swap(response.body);
  }
  send_output();
  if (output_.capacity() > ConnectionEnvironment::kKeptBytes) std::string().swap(output_);
  streaming_ = false;
}

bool AnswerWriter::send_output() {
  if (!broken_) {
    const Deadline deadline = Deadline::clock::now() + environment_.options.write_time;
    const auto before_wait = [this](std::size_t bytes) {
      if (state_.phase() == ConnectionState::Phase::kSending) {
        state_.excuse(bytes);
      } else {
        state_.begin_wait(ConnectionState::Phase::kSending);
      }
    };
    broken_ = socket_.send(output_, deadline, before_wait) != Socket::Status::kOk;
    state_.enter(ConnectionState::Phase::kBusy);
    // Nobody will read the rest, so the system need not keep it.
    if (broken_) socket_.reset_on_close();
    sent_ += output_.size();
  }
  output_.clear();
  return !broken_;
}

StreamWriter& AnswerWriter::open(HttpResponse& head) {
  streaming_ = true;
  const ResponseFraming answer = form();
  add_headers(answer, head);
  append_stream_head(head, answer, !request_.head.http_1_0, &output_);
  socket_.watch_peer();
  return *this;
}

bool AnswerWriter::write(std::string_view bytes) {
  // An empty text still sends the head: a client that waits for news learns that the answer has
  // begun.
  if (bytes.empty()) return output_.empty() ? !broken_ : send_output();
  const bool chunked = !request_.head.http_1_0;
  if (chunked) {
    std::array<char, 16> size{};
    const auto end = std::to_chars(size.data(), size.data() + size.size(), bytes.size(), 16).ptr;
    output_.append(size.data(), end).append("\r\n");
  }
  output_.append(bytes);
  if (chunked) output_.append("\r\n");
  return send_output();
}

}  // namespace writ
