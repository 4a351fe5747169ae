#include <openssl/err.h>
#include <openssl/ssl.h>
#include <sys/socket.h>

#include <boost/test/unit_test.hpp>

#include <memory>
#include <random>
#include <string>
#include <thread>
#include <vector>

#include "tests/service/http/hostile.h"
#include "tests/service/http/test_certificate.h"
#include "tests/support/wait.h"

namespace writ::test {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

HttpServerOptions with(const TestCertificate& files) {
  HttpServerOptions options;
  options.certificate = std::make_shared<Certificate>(files.files(), [](const auto&) {});
  return options;
}

std::string last_error() { return ERR_reason_error_string(ERR_peek_last_error()); }

// The first bytes of a client, as sent over the wire.
std::string client_hello() {
  const std::unique_ptr<SSL_CTX, void (*)(SSL_CTX*)> context(SSL_CTX_new(TLS_client_method()),
                                                             &SSL_CTX_free);
  const std::unique_ptr<SSL, void (*)(SSL*)> client(SSL_new(context.get()), &SSL_free);
  BIO* const out = BIO_new(BIO_s_mem());
  SSL_set_bio(client.get(), BIO_new(BIO_s_mem()), out);
  SSL_connect(client.get());
  char* bytes = nullptr;
  const long size = BIO_get_mem_data(out, &bytes);
  return {bytes, static_cast<std::size_t>(size)};
}

BOOST_AUTO_TEST_SUITE(handshakes)

BOOST_AUTO_TEST_CASE(old_versions_are_refused) {
  ReferenceServer server;
  struct Row {
    int version;
    bool taken;
  };
  for (const Row& row : {Row{TLS1_VERSION, false}, Row{TLS1_1_VERSION, false},
                         Row{TLS1_2_VERSION, true}, Row{TLS1_3_VERSION, true}}) {
    RawClient client(server.port());
    const bool taken = client.begin_tls([&](SSL& tls) {
      SSL_set_security_level(&tls, 0);  // or it would not even ask for the old ones
      SSL_set_min_proto_version(&tls, row.version);
      SSL_set_max_proto_version(&tls, row.version);
    });
    BOOST_TEST(taken == row.taken, row.version);
    if (taken) {
      BOOST_TEST(client.exchange(get("/hello")).status == 200);
    } else {
      BOOST_TEST(last_error() == "tlsv1 alert protocol version");
    }
  }
}

BOOST_AUTO_TEST_CASE(the_protocol_is_agreed_on) {
  ReferenceServer server;
  struct Row {
    std::string offered;
    std::string chosen;
  };
  for (const Row& row :
       {Row{"", ""}, Row{"\x08http/1.1", "http/1.1"}, Row{"\x06unseen\x08http/1.1", "http/1.1"},
        Row{"\x08http/1.1\x02h2", "h2"}}) {
    RawClient client(server.port());
    BOOST_TEST(client.begin_tls([&](SSL& tls) {
      SSL_set_alpn_protos(&tls, reinterpret_cast<const unsigned char*>(row.offered.data()),
                          static_cast<unsigned>(row.offered.size()));
    }));
    const unsigned char* name = nullptr;
    unsigned size = 0;
    SSL_get0_alpn_selected(client.tls(), &name, &size);
    BOOST_TEST(std::string(name, name + size) == row.chosen);
  }
  RawClient client(server.port());
  BOOST_TEST(!client.begin_tls([&](SSL& tls) {
    SSL_set_alpn_protos(&tls, reinterpret_cast<const unsigned char*>("\x06unseen"), 7);
  }));
  BOOST_TEST(last_error() == "tlsv1 alert no application protocol");
}

BOOST_AUTO_TEST_CASE(a_record_that_arrives_byte_by_byte_does_not_extend_the_idle_time) {
  HttpServerOptions options;
  options.idle_time = milliseconds(300);
  ReferenceServer server(options);
  RawClient client(server.port());
  BOOST_REQUIRE(client.exchange(get("/hello")).status == 200);
  const std::string record = std::string("\x17\x03\x03\x10\x00", 5) + std::string(200, 'x');
  std::size_t sent = 0;
  while (sent < record.size() &&
         send(SSL_get_fd(client.tls()), &record[sent], 1, MSG_NOSIGNAL) == 1) {
    ++sent;
    std::this_thread::sleep_for(milliseconds(50));
  }
  BOOST_TEST(sent < record.size());
}

BOOST_AUTO_TEST_CASE(plain_http_is_told_to_use_https) {
  ReferenceServer server;
  RawClient client(server.port());
  client.begin_plain();
  const RawAnswer answer = client.exchange(get("/hello"));
  BOOST_TEST(answer.status == 400);
  BOOST_TEST(answer.body.find("https://") != std::string::npos);
  BOOST_TEST(client.closed_within(seconds(5)));
}

BOOST_AUTO_TEST_CASE(plain_http_may_be_spoken_beside_it) {
  HttpServerOptions options;
  options.listen = {ListenAddress{}, parse_listen_address("http://127.0.0.1:0")};
  ReferenceServer server(options);
  const std::vector<ListenAddress>& addresses = server.server().addresses();
  BOOST_TEST(addresses[0].url().starts_with("https://127.0.0.1:"));
  BOOST_TEST(addresses[1].url().starts_with("http://127.0.0.1:"));
  RawClient plain(addresses[1].port);
  plain.begin_plain();
  BOOST_TEST(plain.exchange(get("/hello")).status == 200);
  BOOST_TEST(RawClient(addresses[0].port).exchange(get("/hello")).status == 200);
}

BOOST_AUTO_TEST_CASE(the_end_of_the_last_answer_is_told) {
  ReferenceServer server;
  for (const std::string& last :
       {get("/hello", "Connection: close\r\n"), std::string("nonsense\r\n\r\n")}) {
    RawClient client(server.port());
    BOOST_TEST(client.exchange(last).status != 0);
    BOOST_TEST(client.closed_within(seconds(5)));
    // The end of TLS, not only of the connection: anybody on the way could have cut that.
    BOOST_TEST((SSL_get_shutdown(client.tls()) & SSL_RECEIVED_SHUTDOWN) != 0);
  }
}

BOOST_AUTO_TEST_CASE(one_that_takes_too_long_is_given_up) {
  HttpServerOptions options;
  options.head_time = milliseconds(300);
  ReferenceServer server(options);
  const std::string hello = client_hello();
  for (const std::size_t size : {std::size_t(0), hello.size() / 2, hello.size()}) {
    RawClient client(server.port());
    client.begin_plain();
    client.send(hello.substr(0, size));
    BOOST_TEST(wait_until([&] { return server.server().state().connections == 1; }));
    BOOST_TEST(wait_until([&] { return server.server().state().connections == 0; }, seconds(5)));
  }
  BOOST_TEST(server.server().state().failed_handshakes == 3U);
}

BOOST_AUTO_TEST_CASE(hundreds_that_stop_within_them_stop_nobody) {
  HttpServerOptions options;
  options.max_connections = 300;
  Besieged server(options);
  const std::string hello = client_hello();
  std::vector<std::unique_ptr<RawClient>> crowd;
  for (std::size_t i = 0; i < 400; ++i) {
    crowd.push_back(std::make_unique<RawClient>(server.port()));
    crowd.back()->begin_plain();
    crowd.back()->send(hello.substr(0, i % (hello.size() + 1)));
  }
  BOOST_TEST(server.good().gets(20));
  server.check_good_client();
}

BOOST_AUTO_TEST_CASE(nonsense_in_them_hurts_nobody) {
  Besieged server;
  const std::string hello = client_hello();
  std::mt19937 random(1);
  for (int i = 0; i < 2'000; ++i) {
    std::string said = hello;
    for (unsigned changes = random() % 8 + 1; changes > 0; --changes)
      said[random() % said.size()] = static_cast<char>(random());
    said.resize(random() % 4 == 0 ? random() % said.size() : said.size());
    RawClient client(server.port());
    client.begin_plain();
    client.send(said);
    if (i % 16 == 0) client.shut_writing();
    // On a busy machine, more and more of them would queue before the good client.
    BOOST_REQUIRE(wait_until([&] { return server.server().state().connections < 100; }));
  }
  server.check_good_client();
}

BOOST_AUTO_TEST_CASE(keys_are_not_changed_for_ever) {
  ReferenceServer server;
  RawClient client(server.port());
  BOOST_TEST(client.exchange(get("/hello")).status == 200);
  int changes = 0;
  while (changes < 10'000 && SSL_key_update(client.tls(), SSL_KEY_UPDATE_NOT_REQUESTED) == 1 &&
         SSL_do_handshake(client.tls()) == 1)
    ++changes;
  BOOST_TEST(changes < 10'000);
  BOOST_TEST(wait_until([&] { return server.server().state().connections == 0; }));
}

BOOST_AUTO_TEST_CASE(they_are_not_repeated) {
  ReferenceServer server;
  RawClient client(server.port());
  BOOST_TEST(client.begin_tls([](SSL& tls) { SSL_set_max_proto_version(&tls, TLS1_2_VERSION); }));
  BOOST_TEST(SSL_renegotiate(client.tls()) == 1);
  BOOST_TEST(SSL_do_handshake(client.tls()) != 1);
  BOOST_TEST(last_error() == "no renegotiation");
}

// Each client opens many connections, and each connection needs the certificate.
BOOST_AUTO_TEST_CASE(a_new_certificate_turns_nobody_away) {
  TestCertificate files;
  Besieged server(with(files));
  for (int i = 0; i < 5; ++i) {
    files.renew();
    BOOST_TEST(server.good().gets(100));
  }
  server.check_good_client_always_got_in();
}

BOOST_AUTO_TEST_SUITE_END()

}  // namespace
}  // namespace writ::test
