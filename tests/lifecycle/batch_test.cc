// One past each batch size of lists, watches and searches. Those of cascades are in
// cascade_test.cc, the smaller ones of eviction in quota_test.cc.

#include <boost/test/unit_test.hpp>
#include <fstream>
#include <sstream>

#include "tests/acceptance/support/log_checks.h"
#include "tests/lifecycle/store.h"

namespace writ::test {
namespace {

constexpr char kAllJobs[] = "/apis/acme.example/v1/jobs";

std::size_t occurrences(const std::string& text, const std::string& part) {
  std::size_t count = 0;
  for (std::size_t at = text.find(part); at != std::string::npos; at = text.find(part, at + 1))
    ++count;
  return count;
}

/// The number of objects on each page.
std::string page_sizes(Store& store, const std::string& path) {
  std::string sizes, next = path;
  for (;;) {
    const Json page = store.get(next).json();
    sizes += std::to_string(page.at("items").elements().size());
    const std::string cursor = text_at(page, {"metadata", "continue"});
    if (cursor.empty()) return sizes;
    sizes += " ";
    next = path;
    next += "&continue=" + cursor;
  }
}

/// Follows all changes up to the last one, resuming as a client does. Returns their number.
long watch_all(Store& store) {
  const long first =
      std::stol(store.sql("SELECT min(position) - 1 FROM events WHERE type = 'resource.created'"));
  const long last = std::stol(store.sql("SELECT max(position) FROM events"));
  long seen = first;
  for (int tries = 0; seen < last && tries < 60; ++tries) {
    std::istringstream lines(store
                                 .get(kAllJobs + ("?watch=true&timeoutSeconds=1&resourceVersion=" +
                                                  std::to_string(seen)))
                                 .body);
    for (std::string line; std::getline(lines, line);)
      BOOST_REQUIRE(contains(line, R"("resourceVersion":")" + std::to_string(++seen) + "\""));
  }
  return seen - first;
}

}  // namespace

BOOST_FIXTURE_TEST_SUITE(batches, Store)

BOOST_AUTO_TEST_CASE(of_rows_are_invisible) {
  std::vector<Item> items(10'001, {"j", {}, R"({"released":1})"});
  for (std::size_t i = 0; i < items.size(); ++i)
    items[i].name_space = "n" + std::to_string(100'000 + i);
  items.back().spec = R"({"released":2,"text":"last","spare":1})";
  const std::string last = items.back().name_space;
  create(items);

  // 1,000 rows a query, 10,000 a page, 200 events a read of the log, 10,000 namespaces a query.
  BOOST_TEST(occurrences(get(kAllJobs).body, R"("uid")") == items.size());
  BOOST_TEST(page_sizes(*this, kAllJobs + std::string("?limit=5&fieldSelector=spec.text%3Dlast")) ==
             "0 1");
  BOOST_TEST(watch_all(*this) == 10'001);
  BOOST_TEST(occurrences(get("/api/v1/namespaces").body, "Active") == items.size());

  // The stated limit of evictions is named.
  restart("kinds: {Job.acme.example: {objects: 9001}}");
  BOOST_TEST(contains(try_create({"new"}).message(), "after evicting 1000 objects"));

  // 500 objects a query, in the search for data that a changed definition would lose.
  const auto file = directory.path() / "types/jobs.yaml";
  std::ostringstream definition;
  definition << std::ifstream(file).rdbuf();
  std::ofstream(file) << replaced(definition.str(), "spare: {type: integer}", "");
  std::vector<std::string> applying = arguments();
  applying.emplace_back("--apply-definitions");
  BOOST_CHECK_EXCEPTION(WritProcess{applying}, std::runtime_error,
                        [&](const auto& e) { return contains(e.what(), last); });
  std::ofstream(file) << definition.str();

  // Up to 4,096 candidates for eviction a page: all but the last are referenced.
  for (const Row& row :
       query(database.app(),
             "SELECT json_agg(uid), id / 500 FROM resources WHERE namespace <> $1 GROUP BY 2",
             {last}))
    create({{.name = "r" + row[1], .spec = R"({"needs":)" + row[0] + "}", .kind = "Report"}});
  restart("kinds: {Job.acme.example: {objects: 10001}}");
  BOOST_TEST(try_create({"new"}).status == 200);
  BOOST_TEST(names(jobs(last)) == "");
}

// 1 MiB a query, 16 MiB a page, 4 MiB of changes kept for watches.
BOOST_AUTO_TEST_CASE(of_bytes_are_invisible) {
  create(18, {"j", {}, spec_of_size(1'000'000)});
  BOOST_TEST(page_sizes(*this, jobs() + "?limit=100") == "17 1");
  BOOST_TEST(watch_all(*this) == 18);
}

BOOST_AUTO_TEST_SUITE_END()

}  // namespace writ::test
