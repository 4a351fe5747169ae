#include "service/http/net/exchange.h"

#include <chrono>
#include <exception>
#include <string>
#include <utility>

#include "service/http/message/error.h"
#include "service/http/message/request_id.h"

namespace writ {
namespace {

void fail(const ConnectionEnvironment& environment, const HttpRequest& request,
          const std::string& what, HttpResponse& response) {
  if (environment.options.log_failure) environment.options.log_failure(request.request_id, what);
  RequestRecord record = std::move(response.record);
  response = HttpResponse{};
  response.record = std::move(record);
  fill_error(500, "internal error, request id " + request.request_id, response);
}

}  // namespace

bool run_handler(const ConnectionEnvironment& environment, const HttpRequest& request,
                 HttpResponse& response) {
  try {
    environment.handler(request, response);
    return true;
  } catch (const std::exception& error) {
    fail(environment, request, error.what(), response);
  } catch (...) {  // no exception may leave the thread
    fail(environment, request, "an exception of unknown type", response);
  }
  return false;
}

void add_own_headers(const HttpRequest& request, HttpResponse& response) {
  response.set_header("Date", date_text());
  response.set_header("X-Request-Id", request.request_id);
}

void log_request(const ConnectionEnvironment& environment, const HttpRequest& request,
                 std::size_t sent, HttpResponse& response) {
  if (!environment.options.log) return;
  RequestRecord& record = response.record;
  if (record.method.empty()) record.method = request.head.method;
  if (record.route.empty()) record.route = "-";
  record.request_id = request.request_id;
  record.trace_id = trace_id_of(request.head.field("traceparent"));
  record.peer = request.peer;
  record.status = response.status;
  record.duration = std::chrono::steady_clock::now() - request.received;
  record.request_bytes = request.body.size();
  record.response_bytes = sent;
  environment.options.log(record);
}

HttpResponse busy_response() {
  HttpResponse response;
  fill_error(503, "all connections are busy", response);
  response.set_header("Retry-After", "1");
  return response;
}

}  // namespace writ
