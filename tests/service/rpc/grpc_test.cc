#include "service/rpc/grpc.h"

#include <boost/test/unit_test.hpp>

#include <string>
#include <variant>

#include "grpc/reflection/v1/reflection.pb.h"
#include "reference.pb.h"
#include "schema/text/base64.h"
#include "service/http/message/gzip.h"
#include "service/rpc/frame.h"
#include "tests/service/http/http2_client.h"
#include "tests/service/rpc/reference_service.h"
#include "tests/support/wait.h"

namespace writ::test {
namespace {

using reference::CountRequest;
using reference::CountResponse;
using reference::EchoRequest;
using reference::EchoResponse;
using reference::FailRequest;

constexpr const char* kGrpcFail = "/writ.reference.ReferenceService/Fail";
constexpr const char* kTalk = "/writ.reference.ReferenceService/Talk";
constexpr const char* kReflection = "/grpc.reflection.v1.ServerReflection/ServerReflectionInfo";

std::string enveloped(const google::protobuf::Message& message) {
  std::string out;
  append_frame(0, message.SerializeAsString(), &out);
  return out;
}

template <class Message>
Message take_message(std::string_view* bytes) {
  const auto frame = take_frame(bytes);
  BOOST_REQUIRE(frame.has_value());
  Message message;
  BOOST_TEST(message.ParseFromString(std::string(frame->data)));
  return message;
}

struct GrpcFixture {
  ReferenceServer server;
  Http2Client client{server.port()};

  Http2Reply call(const char* path, const google::protobuf::Message& request,
                  Http2Fields fields = {}) {
    fields.emplace_back("te", "trailers");
    return client.receive(
        client.post(path, "application/grpc", enveloped(request), std::move(fields)));
  }
  std::int32_t begin(const char* path) {
    Http2Fields fields = Http2Client::fields_of("POST", path);
    fields.emplace_back("content-type", "application/grpc+proto");
    return client.begin(fields, true);
  }
};

BOOST_FIXTURE_TEST_SUITE(grpc_calls, GrpcFixture)

BOOST_AUTO_TEST_CASE(an_answer_ends_with_its_status) {
  EchoRequest request;
  request.set_text("hi");
  const Http2Reply reply = call(kEcho, request);
  BOOST_TEST(reply.status == 200);
  BOOST_TEST(reply.header("content-type") == "application/grpc");
  BOOST_TEST(reply.trailer("grpc-status") == "0");
  std::string_view body = reply.body;
  BOOST_TEST(take_message<EchoResponse>(&body).text() == "hi");
  BOOST_TEST(body.empty());
}

BOOST_AUTO_TEST_CASE(messages_may_be_json) {
  std::string body;
  append_frame(0, R"({"text":"hi"})", &body);
  const Http2Reply reply = client.receive(client.post(kEcho, "application/grpc+json", body));
  BOOST_TEST(reply.header("content-type") == "application/grpc+json");
  BOOST_TEST(reply.body.substr(5) == R"({"text":"hi","actor":"anonymous"})");
}

BOOST_AUTO_TEST_CASE(an_error_has_a_number_a_text_and_details) {
  FailRequest request;
  request.set_code(static_cast<int>(Code::kAborted));
  request.set_message("100% gone\n");
  request.set_detail(true);
  const Http2Reply reply = call(kGrpcFail, request);
  BOOST_TEST(reply.status == 200);
  BOOST_TEST(reply.body == "");
  BOOST_TEST(reply.trailer("grpc-status") == "10");
  BOOST_TEST(reply.trailer("grpc-message") == "100%25 gone%0A");
  const std::string details = reply.trailer("grpc-status-details-bin");
  BOOST_TEST(decode_base64(details).value_or("").find("writ.reference.EchoRequest") !=
             std::string::npos);
}

BOOST_AUTO_TEST_CASE(a_deadline_that_passes_is_told) {
  CountRequest request;
  request.set_to(2);
  request.set_pause_ms(10'000);
  const Http2Reply reply = call(kCount, request, {{"grpc-timeout", "100m"}});
  BOOST_TEST(reply.trailer("grpc-status") == "4");
  BOOST_TEST(call(kCount, request, {{"grpc-timeout", "soon"}}).trailer("grpc-status") == "3");
}

BOOST_AUTO_TEST_CASE(messages_may_be_compressed) {
  EchoRequest request;
  request.set_text(std::string(10'000, 'x'));
  std::string body;
  append_frame(kCompressedFlag, gzip(request.SerializeAsString()), &body);
  const Http2Reply reply = client.receive(
      client.post(kEcho, "application/grpc", body,
                  {{"grpc-encoding", "gzip"}, {"grpc-accept-encoding", "identity,gzip"}}));
  BOOST_TEST(reply.header("grpc-encoding") == "gzip");
  std::string_view rest = reply.body;
  const auto frame = take_frame(&rest);
  BOOST_REQUIRE(frame.has_value());
  BOOST_TEST(frame->flags == kCompressedFlag);
  EchoResponse response;
  BOOST_TEST(response.ParseFromString(std::get<std::string>(gunzip(frame->data, 20'000))));
  BOOST_TEST(response.text() == request.text());
}

BOOST_AUTO_TEST_CASE(a_stream_ends_with_the_trailers_of_its_handler) {
  CountRequest request;
  request.set_to(3);
  Http2Reply reply = call(kCount, request);
  BOOST_TEST(reply.header("x-count") == "3");
  std::string_view body = reply.body;
  for (int number = 1; number <= 3; ++number)
    BOOST_TEST(take_message<CountResponse>(&body).number() == number);
  const Http2Fields trailers{{"grpc-status", "0"}, {"x-last", "one"}, {"x-last", "two"}};
  BOOST_TEST((reply.trailers == trailers));
  request.set_fail_after(1);
  reply = call(kCount, request);
  BOOST_TEST(reply.trailer("grpc-status") == "10");
  BOOST_TEST(reply.trailer("x-last") == "one");
}

BOOST_AUTO_TEST_CASE(what_goes_wrong_before_a_method_has_a_status_too) {
  const EchoRequest request;
  BOOST_TEST(call("/writ.reference.ReferenceService/None", request).trailer("grpc-status") == "12");
  BOOST_TEST(call("/nothing", request).status == 404);
  const Http2Reply empty = client.receive(client.post(kEcho, "application/grpc", ""));
  BOOST_TEST(empty.trailer("grpc-status") == "12");
}

BOOST_AUTO_TEST_CASE(each_message_of_a_conversation_is_answered_at_once) {
  const std::int32_t stream = begin(kTalk);
  std::size_t heard = 0;
  for (const char* word : {"one", "two", "three"}) {
    EchoRequest request;
    request.set_text(word);
    client.send_data(stream, enveloped(request), false);
    const Http2Reply& reply = client.receive_some(stream, heard + 1);
    std::string_view news = std::string_view(reply.body).substr(heard);
    BOOST_TEST(take_message<EchoResponse>(&news).text() == word);
    heard = reply.body.size();
    BOOST_TEST(!reply.ended);
  }
  client.send_data(stream, "", true);
  BOOST_TEST(client.receive(stream).trailer("grpc-status") == "0");
}

BOOST_AUTO_TEST_CASE(a_conversation_may_be_cut_anywhere) {
  EchoRequest request;
  request.set_text("in pieces");
  const std::int32_t stream = begin(kTalk);
  for (const char c : enveloped(request)) client.send_data(stream, std::string(1, c), false);
  client.send_data(stream, std::string(2, '\0'), true);
  const Http2Reply reply = client.receive(stream);
  std::string_view body = reply.body;
  BOOST_TEST(take_message<EchoResponse>(&body).text() == "in pieces");
  BOOST_TEST(reply.trailer("grpc-status") == "3");
}

BOOST_AUTO_TEST_CASE(a_conversation_ends_with_its_client) {
  {
    Http2Client leaving(server.port());
    Http2Fields fields = Http2Client::fields_of("POST", kTalk);
    fields.emplace_back("content-type", "application/grpc");
    leaving.begin(fields, true);
    BOOST_TEST(wait_until([&] { return server.server().state().streams == 1; }));
  }
  BOOST_TEST(wait_until([&] { return server.server().state().streams == 0; }));
}

BOOST_AUTO_TEST_CASE(reflection_tells_services_and_their_files) {
  namespace reflection = grpc::reflection::v1;
  reflection::ServerReflectionRequest list;
  list.set_list_services("*");
  reflection::ServerReflectionRequest symbol;
  symbol.set_file_containing_symbol("writ.reference.ReferenceService.Echo");
  reflection::ServerReflectionRequest file;
  file.set_file_by_filename("reference.proto");
  reflection::ServerReflectionRequest hidden;
  hidden.set_file_by_filename("writ/identity/v1/tokens.proto");
  const std::int32_t stream = begin(kReflection);
  client.send_data(stream,
                   enveloped(list) + enveloped(symbol) + enveloped(file) + enveloped(hidden), true);
  const Http2Reply reply = client.receive(stream);
  std::string_view body = reply.body;
  const auto services = take_message<reflection::ServerReflectionResponse>(&body);
  bool known = false;
  for (const auto& service : services.list_services_response().service())
    known = known || service.name() == "writ.reference.ReferenceService";
  BOOST_TEST(known);
  for (int i = 0; i < 2; ++i) {
    const auto found = take_message<reflection::ServerReflectionResponse>(&body);
    BOOST_REQUIRE(found.file_descriptor_response().file_descriptor_proto_size() == 1);
    BOOST_TEST(found.file_descriptor_response().file_descriptor_proto(0).find("ReferenceService") !=
               std::string::npos);
  }
  BOOST_TEST(
      take_message<reflection::ServerReflectionResponse>(&body).error_response().error_code() == 5);
}

BOOST_AUTO_TEST_SUITE_END()

}  // namespace
}  // namespace writ::test
