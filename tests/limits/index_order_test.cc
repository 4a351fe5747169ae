#include <boost/test/unit_test.hpp>
#include <random>

#include "events/database/connection.h"
#include "projections/resources/sort_key.h"
#include "tests/limits/items.h"

namespace writ::test {
namespace {

const std::string kStringAt = "at: {type: string}",
                  kTimeAt = "at: {type: string, format: date-time}";
const std::string kIndexAt = R"yaml(indexes: {at: "string(self.spec.at)"})yaml";
const std::string kNoon = R"({"at":"2026-01-01T13:00:00+01:00"})";
const std::string kAtNoon = "index=at&value=2026-01-01T12:00:00Z";

}  // namespace

BOOST_FIXTURE_TEST_SUITE(index_order, ItemServer)

BOOST_AUTO_TEST_CASE(times_are_instants_in_lists_and_rules) {
  start(kTimeAt + ", sees: {type: string}",
        R"(orderedIndexes: {pointer: {value: /kind, order: /spec/at},
    text: "[{'value': 'Item', 'order': string(self.spec.at)}]",
    time: "[{'value': 'Item', 'order': self.spec.at}]"},
    rules: [{rule: "!has(self.spec.sees) || resources.page('test.example/v1', 'Item', 'pointer', 'Item', 3)
      .map(i, i.metadata.name).join(' ') == self.spec.sees"}])");
  for (const auto& [name, time] : {std::pair("f", "13:00:00+02:00"),
                                   {"e", "12:00:00Z"},
                                   {"d", "12:00:00.100Z"},
                                   {"c", "12:00:00.120Z"},
                                   {"b", "12:00:00.120000001Z"},
                                   {"a", "09:00:00-03:30"}})
    BOOST_TEST(create(name, std::string(R"({"at":"2026-01-01T)") + time + "\"}").status == 201);
  for (const std::string index : {"pointer", "text", "time"})
    for (const char* pages : {"consistent", "live"}) {
      const std::string list = "value=Item&limit=2&index=" + index + "&consistency=" + pages;
      BOOST_TEST(names(list) == "f e d c b a");
      BOOST_TEST(names(list + "&descending=true") == "a b c d e f");
    }
  BOOST_TEST(patch("a", R"({"spec":{"sees":"f e d"}})").status == 200);
  // The rows are those that earlier releases write and verify.
  BOOST_TEST(sql("SELECT max(place) FROM writ.resource_index") == "12026-01-01T13:00:00+02:00");
}

BOOST_AUTO_TEST_CASE(the_database_and_the_server_compute_the_same_keys) {
  const std::vector<std::vector<std::string>> parts = {
      {"10000", "10001", "11969", "12024", "12026", "19999", "02026"},
      {"-01-01", "-02-29", "-12-31", "-06-15", "-04-31", "-13-01", "-01-00", "-01-99"},
      {"T00:00:00", "t12:30:59", "T23:59:59", "T23:59:60", "T24:00:00"},
      {"", ".1", ".120", ".9999999999", "."},
      {"Z", "z", "+23:59", "-00:30", "-11:45", "+24:00", "", "Z\n"}};
  Connection connection(database.app());
  std::mt19937 random(1);
  int times = 0;
  for (int i = 0; i < 3000; ++i) {
    std::string order;
    for (const auto& choices : parts) order += choices[random() % choices.size()];
    const std::string key = sort_key(order);
    BOOST_TEST(
        connection.exec_params("SELECT sort_key($1)", {order})[0][0].as<std::string>() == key,
        order);
    BOOST_TEST(sort_key(key) == key);
    if (key != order) ++times;
  }
  BOOST_TEST(times > 100);
}

BOOST_AUTO_TEST_CASE(descending_needs_no_index) {
  start("", "");
  std::string version;
  for (const char* name : {"b", "e", "a", "d", "c"}) version = version_of(create(name, "{}"));
  call("DELETE", kItems + "/d");
  call("POST", replaced(kItems, "v1/items", "v1:x/items"), R"({"metadata":{"name":"below"}})");
  for (const std::string pages :
       {"", "&limit=2", "&limit=2&consistency=live", "&limit=1&consistency=consistent"}) {
    BOOST_TEST(names("descending=true" + pages) == "e c b a");
    BOOST_TEST(names("descending=true&below=true" + pages) == "below e c b a");
  }
  BOOST_TEST(names("descending=true&limit=2&at=" + version) == "e d c b a");
}

BOOST_AUTO_TEST_CASE(a_schema_change_rebuilds_expression_indexes) {
  start(kStringAt, kIndexAt);
  create("a", kNoon);
  BOOST_TEST(names(kAtNoon) == "");
  start(kTimeAt, kIndexAt, {"--apply-definitions"});
  BOOST_TEST(names(kAtNoon) == "a");
  run({"verify"});
  start(kStringAt, kIndexAt, {"--apply-definitions", "--revert-definitions"});
  BOOST_TEST(names(kAtNoon) == "");
}

BOOST_AUTO_TEST_CASE(a_schema_that_breaks_an_expression_is_refused) {
  start(kStringAt, kIndexAt);
  create("a", R"({"at":"noon"})");
  BOOST_CHECK_EXCEPTION(
      start(kTimeAt, kIndexAt, {"--apply-definitions"}), std::runtime_error, [](const auto& e) {
        return std::string(e.what()).find("/v1/a: the expression") != std::string::npos;
      });
  start(kStringAt, kIndexAt);
  BOOST_TEST(names("index=at&value=noon") == "a");
}

BOOST_AUTO_TEST_CASE(an_upgrade_repairs_stale_entries_once) {
  start(kStringAt, kIndexAt);
  create("a", kNoon);
  create("unreadable", R"({"at":"noon"})");
  record_definition(R"("at":{)", R"("at":{"format":"date-time",)");
  start(kTimeAt, kIndexAt);
  BOOST_TEST(names(kAtNoon) == "a");
  const std::string transaction = sql("SELECT xmin FROM writ.reindexed_types");
  start(kTimeAt, kIndexAt);
  BOOST_TEST(sql("SELECT xmin FROM writ.reindexed_types") == transaction);
  BOOST_TEST(call("DELETE", kItems + "/unreadable").status == 200);
  run({"verify"});
}

BOOST_AUTO_TEST_SUITE_END()

}  // namespace writ::test
