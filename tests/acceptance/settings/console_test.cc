// How the web console is served; tests/clients/console_test.py looks at it with a browser.

#include <boost/test/unit_test.hpp>

#include "tests/acceptance/support/api_client.h"
#include "tests/acceptance/support/tokens.h"
#include "tests/acceptance/support/writ_process.h"

namespace writ::test {
namespace {

/// A server that asks for tokens, and somebody without one.
struct Served {
  const TestDatabase database;
  const Tokens tokens{{"writer"}};
  WritProcess writ{tokens.with(on(database))};
  ApiClient browser{writ.port()};
};

}  // namespace

BOOST_AUTO_TEST_SUITE(the_console)

BOOST_FIXTURE_TEST_CASE(is_served_to_browsers_without_a_token, Served) {
  const HttpAnswer page = browser.get("/console/");
  BOOST_TEST(page.status == 200);
  BOOST_TEST(page.header("Content-Type") == "text/html; charset=utf-8");
  BOOST_TEST(page.header("Content-Security-Policy") ==
             "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; "
             "connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'; "
             "require-trusted-types-for 'script'; trusted-types 'none'");
  BOOST_TEST(page.header("X-Content-Type-Options") == "nosniff");
  BOOST_TEST(page.header("Referrer-Policy") == "no-referrer");
  BOOST_TEST(page.header("Cross-Origin-Opener-Policy") == "same-origin");
  BOOST_TEST(page.body.find("src=\"console.js\"") != std::string::npos);
  // Each screen has an address, from which the files are found.
  const std::string deep = browser.get("/console/scope/d1/p1").body;
  BOOST_TEST(deep.find("src=\"../../console.js\"") != std::string::npos, deep);
  BOOST_TEST(browser.get("/console/console.js").header("Content-Type") ==
             "text/javascript; charset=utf-8");
}

BOOST_FIXTURE_TEST_CASE(is_compressed_and_sent_once, Served) {
  const HttpAnswer plain = browser.get("/console/console.css");
  const HttpAnswer packed = browser.get("/console/console.css", {{"Accept-Encoding", "gzip"}});
  BOOST_TEST(std::stoul(packed.header("Content-Length")) < plain.body.size() / 2);
  const HttpAnswer again =
      browser.get("/console/console.css", {{"If-None-Match", plain.header("ETag")}});
  BOOST_TEST(again.status == 304);
  BOOST_TEST(again.body == "");
}

BOOST_FIXTURE_TEST_CASE(is_where_browsers_begin, Served) {
  const HttpAnswer start = browser.get("/", {{"Accept", "text/html,*/*;q=0.8"}});
  BOOST_TEST(start.status == 302);
  BOOST_TEST(start.header("Location") == "console/");
  BOOST_TEST(browser.get("/", {{"Accept", "*/*"}}).status == 404);
  BOOST_TEST(writ.log().find("/console/") != std::string::npos);
}

BOOST_AUTO_TEST_SUITE_END()

}  // namespace writ::test
