#include <boost/test/unit_test.hpp>

#include "schema/json/parsed_size.h"
#include "tests/acceptance/support/in_parallel.h"
#include "tests/limits/items.h"

namespace writ::test {
namespace {

/// An eighth of the default budget, for objects of an eighth of the largest size.
struct SmallBudget : ItemServer {
  static constexpr long kBudgetKib = 32L * 1024;
  static constexpr int kClients = 32;

  SmallBudget() {
    start(
        "filled: {type: array, items: {type: object, properties: {a: {type: array, items: {type: "
        "integer}, default: [" +
            numbered("0", 100) + "]}}}}",
        "",
        {"--max-body-bytes", "262144", "--body-memory-bytes", std::to_string(kBudgetKib * 1024)});
  }

  /// Reads a watch up to the end of its initial events. One that finds no memory has sent its
  /// status already and is cut off, so it is opened again.
  HttpAnswer watch(const std::string& path) const {
    constexpr char kEnd[] = "initial-events-end";
    for (int attempt = 1;; ++attempt) {
      HttpAnswer answer = ApiClient(server->port()).get_until(path, kEnd);
      if (answer.status != 200 || answer.body.find(kEnd) != std::string::npos) return answer;
      require(attempt < 12, path + ": no initial events: " + answer.body.substr(0, 300));
    }
  }

  /// Alone, the request succeeds. Many at once succeed or get 429, and stay near the budget.
  void check(const std::string& method, const std::string& path, const std::string& body = "",
             const HttpFields& headers = {}) {
    const auto send = [&] {
      return path.find("watch=true") == std::string::npos ? call(method, path, body, headers)
                                                          : watch(path);
    };
    const long before = server->memory_kib("VmRSS");
    server->forget_peak();
    // Audit requests queue for four database connections anyway.
    in_parallel(path.starts_with("/writ.audit") ? 6 : kClients, [&](int) {
      const HttpAnswer answer = send();
      require(answer.status == 200 || (answer.status == 429 && answer.header("Retry-After") == "1"),
              path + ": " + answer.body.substr(0, 300));
    });
    const long grown = server->memory_kib("VmHWM") - before;
    BOOST_TEST_MESSAGE(path << ": " << grown << " KiB");
    // Each connection also has a thread and the text of its response.
    if (kUnsanitized)
      BOOST_TEST(grown < kBudgetKib + kClients * 512L, path << ": " << grown << " KiB");
    BOOST_TEST(send().status == 200, path);
  }
};

}  // namespace

BOOST_FIXTURE_TEST_SUITE(the_memory_budget, SmallBudget)

BOOST_AUTO_TEST_CASE(covers_what_a_patch_copies) {
  create("a", R"({"a":[0]})");
  check("PATCH", kItems + "/a?dryRun=All",
        "[" + numbered(R"({"op":"copy","from":"/spec/a","path":"/spec/a/-"})", 15) + "]");
}

BOOST_AUTO_TEST_CASE(covers_defaults) {
  create("a", "{}");
  check("PATCH", kItems + "/a?dryRun=All", R"({"spec":{"filled":[)" + numbered("{}", 600) + "]}}");
}

BOOST_AUTO_TEST_CASE(covers_stored_objects_that_a_request_parses) {
  BOOST_REQUIRE(create("a", R"({"a":[)" + numbered("[[[[0]]]]", 12'000) + "]}").status == 201);
  check("GET", kItems + "?labelSelector=a");
  check("GET", kItems + "?labelSelector=a&watch=true&sendInitialEvents=true");
  check("GET", kItems + "/a", "", {{"Accept", "application/json;as=Table;v=v1;g=meta.k8s.io"}});
  check("PATCH", kItems + "/a?dryRun=All", R"({"spec":{"b":1}})");
  check("POST", "/writ.audit.v1.AuditService/ListChanges", "{}");
  check("POST", "/writ.audit.v1.AuditService/Diff",
        R"({"resource":"items.v1.test.example/v1/a","from":{"version":1}})");
}

BOOST_AUTO_TEST_SUITE_END()

BOOST_AUTO_TEST_CASE(parsed_size_counts_values_and_not_the_content_of_strings) {
  const auto overhead = [](std::string_view json) { return parsed_size(json) - json.size(); };
  BOOST_TEST(overhead(R"("[,:\",{")") == kBytesPerJsonValue);
  BOOST_TEST(overhead(R"(["\\",[[]],{}])") == 5 * kBytesPerJsonValue);
  BOOST_TEST(overhead(R"({"a":0,"b":0})") == kBytesPerJsonValue + 2 * kBytesPerJsonMember);
}

}  // namespace writ::test
