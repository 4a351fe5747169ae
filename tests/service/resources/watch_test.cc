#include "service/resources/api/watch.h"

#include <boost/test/unit_test.hpp>

#include "tests/service/resources/resource_process.h"

namespace writ::test {
namespace {

/// Reads some pieces of a stream and then no more, like a client that has stopped reading.
struct StalledClient final : StreamGate, StreamWriter {
  explicit StalledClient(int pieces) : left(pieces) {}

  StreamWriter& open(HttpResponse&) override { return *this; }
  bool write(std::string_view bytes) override {
    if (bytes.empty()) return true;
    if (left == 0) ++refused;
    return left > 0 && left-- > 0;
  }
  bool peer_open() override { return true; }
  bool stopping() override { return false; }

  int left, refused = 0;
};

}  // namespace

BOOST_AUTO_TEST_CASE(a_watch_ends_when_its_client_does_not_read) {
  const TestDatabase database;
  ResourceProcess process(database, notes("{}"));
  for (const char* const name : {"a", "b", "c", "d"})
    process.write({{name, "", std::string(100'000, 'x')}});
  TypeFeed feed(process.pool);
  const LogFollower follower(process.conninfo);
  const ResourceSources sources{process.service, process.pool, follower, feed,
                                [](const HttpRequest&) { return anonymous_caller(); }};
  StalledClient client(2);
  HttpRequest request;
  request.gate = &client;
  RequestContext context = process.context();
  context.http = &request;
  const auto definitions = process.service.definitions();
  const KnownDefinition& type = definitions->all().front();
  HttpResponse response;
  watch_resources(sources, context, type, "", AnswerForm(type, "", "", 0),
                  {{"timeoutSeconds", "5"}, {"resourceVersion", "1"}}, response);
  BOOST_TEST(client.left == 0);
  BOOST_TEST(client.refused == 1);
}

}  // namespace writ::test
