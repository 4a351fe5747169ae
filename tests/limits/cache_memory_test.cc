#include <boost/test/unit_test.hpp>

#include <chrono>
#include <thread>

#include "tests/acceptance/support/api_client.h"
#include "tests/acceptance/support/in_parallel.h"
#include "tests/acceptance/support/writ_process.h"

namespace writ::test {
namespace {

/// A quarter of the default cache.
struct SmallCache {
  static constexpr long kCacheKib = 64L * 1024;
  static constexpr int kClients = 8;

  static std::vector<std::string> arguments(const TestDatabase& database) {
    std::vector<std::string> all = on(database);
    all.insert(all.end(), {"--state-memory-bytes", std::to_string(kCacheKib * 1024)});
    return all;
  }

  /// `rest` is the members of the request after its key.
  void call_for_all(const std::string& domain, int scopes, const std::string& method,
                    const std::string& rest) const {
    in_parallel(kClients, [&](int first) {
      ApiClient client(writ.port());
      for (int i = first; i < scopes; i += kClients) {
        const HttpAnswer answer =
            client.send("POST", method, "application/json",
                        R"({"key":{"domain":")" + domain + R"(","project":"p)" + std::to_string(i) +
                            "\"}" + rest + "}");
        require(answer.status == 200, method + ": " + answer.body.substr(0, 300));
      }
    });
  }

  /// Fills each cache in turn, and more than once.
  void use(const std::string& domain, int scopes, int variables, std::size_t value_bytes) const {
    std::string entries;
    for (int i = 0; i < variables; ++i)
      entries += (i == 0 ? "\"V" : ",\"V") + std::to_string(i) + "\":\"" +
                 std::string(value_bytes, 'x') + '"';
    const std::string service = "/flyteidl2.settings.SettingsService/";
    call_for_all(domain, scopes, service + "CreateSettings",
                 R"(,"settings":{"environmentVariables":{"state":"SETTING_STATE_VALUE",)"
                 R"("mapValue":{"entries":{)" +
                     entries + "}}}}");
    for (int round = 0; round < 2; ++round) {
      call_for_all(domain, scopes, service + "GetSettings", "");
      call_for_all(domain, scopes, "/writ.apply.v1.ApplyService/ApplyRun", "");
    }
  }

  const TestDatabase database;
  WritProcess writ{arguments(database)};
};

}  // namespace

BOOST_FIXTURE_TEST_CASE(state_memory_bytes_covers_all_caches_of_scopes, SmallCache) {
  const long before = writ.memory_kib("VmRSS");
  use("long-values", 3000, 20, 1000);
  use("short-entries", 1000, 200, 1);  // small as text, large when parsed
  const long grown = writ.memory_kib("VmHWM") - before;
  BOOST_TEST_MESSAGE(grown << " KiB");
  BOOST_TEST(grown > kCacheKib / 2, "the caches were not filled");
  if (kUnsanitized) BOOST_TEST(grown < kCacheKib + kCacheKib / 2);
}

BOOST_FIXTURE_TEST_CASE(memory_for_large_responses_is_released, SmallCache) {
  use("large", kClients, 1000, 950);
  const long peak = writ.memory_kib("VmHWM");
  const auto released = [&] { return writ.memory_kib("VmRSS") < peak - kClients * 3L * 1024; };
  for (int i = 0; i < 150 && !released(); ++i)
    std::this_thread::sleep_for(std::chrono::milliseconds(100));
  BOOST_TEST_MESSAGE(peak << " KiB, then " << writ.memory_kib("VmRSS"));
  if (kUnsanitized) BOOST_TEST(released());
}

}  // namespace writ::test
