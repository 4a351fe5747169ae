// A log of large records: no request about its history may need memory for more than a few of them.

#include <boost/test/unit_test.hpp>

#include <functional>
#include <map>

#include "tests/acceptance/support/api_client.h"
#include "tests/acceptance/support/log_checks.h"
#include "tests/acceptance/support/watching.h"
#include "tests/acceptance/support/writ_process.h"
#include "tests/projections/settings/log.h"
#include "tests/support/wait.h"

namespace writ::test {
namespace {

constexpr int kVersions = 100, kRecords = 40;  // of nearly a mebibyte each
constexpr long kHead = kVersions + kRecords + 1;
/// The memory of the whole service. It uses at most some 70 MiB, 30 of them by itself.
constexpr long kMostKib = 128 * 1024;

const std::string kAudit = "/writ.audit.v1.AuditService/";

/// One version with 900 entries beside its large ones.
Json many_entries() {
  Json settings = large_settings();
  Json& entries = settings["environmentVariables"]["mapValue"]["entries"];
  for (int i = 0; i < 900; ++i) entries["SMALL_" + std::to_string(i)] = "x";
  return settings;
}

/// Written once for all the cases, which only read it.
struct LargeLog : SettingsLog {
  LargeLog() {
    write({created("v1::many:", many_entries().dump())});
    for (int i = 0; i < kRecords; ++i)
      write({created("v1::r" + std::to_string(i) + ":", large_settings().dump())});
    for (int version = 1; version <= kVersions; ++version) {
      const std::string settings = large_settings(static_cast<char>('a' + version % 26)).dump();
      write({version == 1 ? created("v1::d:", settings) : updated("v1::d:", settings)});
    }
  }
};

struct Served {
  Served() : writ(log().database), client(writ.port()) {}

  static LargeLog& log() {
    static LargeLog log;
    return log;
  }

  Json ask(const std::string& method, const Json& request) {
    const HttpAnswer answer =
        client.send("POST", kAudit + method, "application/json", request.dump());
    BOOST_REQUIRE_MESSAGE(answer.status == 200, answer.status << " " << answer.body);
    return answer.json();
  }

  /// Reads all changes page by page. Returns their positions.
  std::vector<long> all_changes(Json request, const std::function<void(const Json&)>& look) {
    std::vector<long> positions;
    for (;;) {
      const Json page = ask("ListChanges", request);
      look(page);
      if (const Json* changes = page.find("changes"))
        for (const Json& change : changes->elements())
          positions.push_back(std::stol(change.at("position").text()));
      if (page.find("nextCursor") == nullptr) return positions;
      request["cursor"] = page.at("nextCursor");
    }
  }

  WritRun run(std::vector<std::string> arguments) const {
    return run_writ(std::move(arguments),
                    {{"WRIT_URL", "http://127.0.0.1:" + std::to_string(writ.port())}});
  }

  WritProcess writ;
  ApiClient client;
};

std::vector<long> all_positions() {
  std::vector<long> all;
  for (long position = 1; position <= kHead; ++position) all.push_back(position);
  return all;
}

}  // namespace

BOOST_AUTO_TEST_SUITE(a_log_of_large_records)

BOOST_AUTO_TEST_CASE(costs_the_service_little_memory_whatever_is_asked) {
  Served served;
  const auto asked = [&](const char* method, const char* request) {
    return [&served, method, request] { served.ask(method, Json::parse(request)); };
  };
  const auto told = [&](std::vector<std::string> command) {
    return [&served, command] {
      const WritRun run = served.run(command);
      BOOST_TEST(run.status == 0, run.err);
    };
  };
  const std::pair<const char*, std::function<void()>> rows[] = {
      {"indexing",
       [] {
         BOOST_REQUIRE(wait_until([] {
           return Served::log().text(
                      "SELECT position FROM projections WHERE name ="
                      " 'changed_paths'") == std::to_string(kHead);
         }));
       }},
      {"ListChanges", asked("ListChanges", R"({"pageSize":500})")},
      {"whole values", asked("ListChanges", R"({"pageSize":500,"largeValues":true})")},
      {"GetSettingsAt", asked("GetSettingsAt", R"({"key":{"domain":"d"},"at":{"version":"9"}})")},
      {"Diff", asked("Diff", R"({"key":{"domain":"d"},"from":{"version":"9"}})")},
      {"Blame", asked("Blame", R"({"key":{"domain":"many"}})")},
      {"WatchChanges",
       [&] {
         Watch watch(served.writ.port(), 0);
         BOOST_TEST(watch.until([](const Watched& seen) { return seen.resume == kHead; }));
       }},
      {"verify", told({"verify"})},
      {"verify changed_paths", told({"verify", "changed_paths"})},
      {"export", told({"export"})},
      {"rebuild", told({"rebuild", "settings"})},
      {"rebuild changed_paths", told({"rebuild", "changed_paths"})},
  };
  for (const auto& [name, work] : rows) {
    work();
    const long peak = served.writ.memory_kib("VmHWM");
    served.writ.forget_peak();
    BOOST_TEST_MESSAGE(name << ": " << peak / 1024 << " MiB");
    if (kUnsanitized) BOOST_TEST(peak < kMostKib, name << " took " << peak / 1024 << " MiB");
  }
}

BOOST_AUTO_TEST_CASE(is_paged_through_in_small_answers_that_together_have_every_change) {
  Served served;
  const Json request = Json::parse(R"({"oldestFirst":true,"pageSize":500})");
  std::size_t largest = 0;
  const std::vector<long> found = served.all_changes(
      request, [&](const Json& page) { largest = std::max(largest, page.dump().size()); });
  BOOST_TEST(found == all_positions(), boost::test_tools::per_element());
  BOOST_TEST(largest < 2'000'000U);
}

BOOST_AUTO_TEST_CASE(is_paged_through_with_its_large_values_when_they_are_asked_for) {
  Served served;
  // Each of the later changes is larger than a page.
  const Json request =
      Json::parse(R"({"filter":{"fromPosition":"130"},"oldestFirst":true,"largeValues":true})");
  std::size_t values = 0, largest = 0;
  const std::vector<long> found = served.all_changes(request, [&](const Json& page) {
    const std::string text = page.dump();
    largest = std::max(largest, text.size());
    for (std::size_t at = 0; (at = text.find(R"("value":")", at)) != std::string::npos; ++at)
      ++values;
  });
  BOOST_TEST(found.size() == static_cast<std::size_t>(kHead - 129));
  BOOST_TEST(values == 20 * found.size());
  BOOST_TEST(largest < 3'000'000U);
}

BOOST_AUTO_TEST_CASE(is_watched_without_its_large_values) {
  Served served;
  Watch watch(served.writ.port(), 0);
  BOOST_TEST(watch.until([](const Watched& told) { return told.resume == kHead; }));
  const Watched told = watch.stop();
  BOOST_TEST(told.positions == all_positions(), boost::test_tools::per_element());
  const Json leaf = Json::parse(told.changes.back()).at("change").at("leaves").elements().front();
  BOOST_TEST(leaf.dump() == R"({"path":"environment_variables[\"V0\"]","before":)"
                            R"({"state":"SETTING_STATE_VALUE","omittedBytes":"100000"},"after":)"
                            R"({"state":"SETTING_STATE_VALUE","omittedBytes":"100000"}})");
}

BOOST_AUTO_TEST_CASE(is_told_by_the_command_line_in_lines_that_can_be_read) {
  Served served;
  const std::string head = std::to_string(kHead);
  const WritRun log = served.run({"log", "--limit", "1"});
  BOOST_TEST(log.out.find("~ environment_variables[\"V0\"]: (value of 0.1 MB left out) -> (value of"
                          " 0.1 MB left out)") != std::string::npos,
             log.out.substr(0, 2000));
  const WritRun show = served.run({"show", head});
  BOOST_TEST(show.out.find(std::string(100'000, 'a' + kVersions % 26)) != std::string::npos);
}

BOOST_AUTO_TEST_SUITE_END()

}  // namespace writ::test
