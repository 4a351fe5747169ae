#include <boost/test/unit_test.hpp>

#include "tests/limits/items.h"

namespace writ::test {
namespace {

const std::string kTagIndex = "indexes: {tag: /spec/tags}";
const std::string kCountEntries = "SELECT count(*) FROM writ.resource_index";
const std::string kTooManyEntries = "413 RequestEntityTooLarge TooManyIndexEntries";

std::string tags(int count, const std::string& prefix = "t") {
  return R"({"tags":[)" + numbered("\"" + prefix + "#\"", count) + "]}";
}

std::string creates(const std::string& spec, int count) {
  const std::string one =
      R"({"op":"create","apiVersion":"test.example/v1","kind":"Item","name":"n#","object":{"spec":)" +
      spec + "}}";
  return R"({"operations":[)" + numbered(one, count) + "]}";
}

}  // namespace

BOOST_FIXTURE_TEST_SUITE(write_cost, ItemServer)

BOOST_AUTO_TEST_CASE(an_object_has_at_most_ten_thousand_index_entries) {
  start("", kTagIndex);
  BOOST_REQUIRE_EQUAL(error_text(create("a", tags(10'001))), kTooManyEntries);
  BOOST_TEST(error_text(create(std::string(253, 'n'), tags(5001))) == kTooManyEntries);
  BOOST_TEST(sql(kCountEntries) == "0");
  BOOST_TEST(create("a", tags(10'000)).status == 201);
  BOOST_TEST(patch("a", R"({"metadata":{"labels":{"a":"b"}}})").status == 200);
  BOOST_TEST(patch("a", R"([{"op":"replace","path":"/spec/tags/7","value":"new"}])").status == 200);
  BOOST_TEST(names("index=tag&value=t7") == "");
  BOOST_TEST(names("index=tag&value=new") == "a");
  BOOST_TEST(sql(kCountEntries) == "10000");
}

BOOST_AUTO_TEST_CASE(a_stored_object_past_the_limit_can_do_everything_but_grow) {
  start("", "");
  create("a", tags(30'000));
  create("b", tags(1));  // in the next step of a rebuild
  start("", kTagIndex, {"--apply-definitions"});
  BOOST_REQUIRE_EQUAL(
      error_text(patch("a?dryRun=All", R"([{"op":"add","path":"/spec/tags/-","value":"new"}])")),
      kTooManyEntries);
  BOOST_TEST(patch("a", R"({"metadata":{"labels":{"a":"b"}}})").status == 200);
  BOOST_TEST(patch("a", R"([{"op":"replace","path":"/spec/tags/7","value":"new"}])").status == 200);
  BOOST_TEST(names("index=tag&value=t7") == "");
  BOOST_TEST(names("index=tag&value=new") == "a");
  BOOST_TEST(error_text(patch("a", R"({"spec":)" + tags(10'001, "other") + "}")) ==
             kTooManyEntries);
  BOOST_TEST(sql(kCountEntries) == "30001");
  run({"verify"});
  run({"rebuild", "resource_index"});
  run({"verify"});
  BOOST_TEST(names("index=tag&value=t0") == "a b");
  BOOST_TEST(call("DELETE", kItems + "/a").status == 200);
  BOOST_TEST(sql(kCountEntries) == "1");
}

BOOST_AUTO_TEST_CASE(a_commit_writes_at_most_six_thousand_index_entries_with_its_bytes) {
  start("", kTagIndex);
  BOOST_REQUIRE_EQUAL(error_text(call("POST", "/apis/commit", creates(tags(60), 100))),
                      kTooManyEntries + " operations[99]");
  BOOST_TEST(sql(kCountEntries) == "0");
  BOOST_TEST(call("POST", "/apis/commit", creates(tags(59), 100)).status == 200);
}

BOOST_AUTO_TEST_CASE(an_unchanged_index_keeps_the_entries_of_an_earlier_operation) {
  start("", kTagIndex);
  std::string commit = creates(tags(101), 1);
  commit.insert(
      commit.size() - 2,
      R"(,{"op":"patch","apiVersion":"test.example/v1","kind":"Item","name":"n0","patch":{"spec":{"a":1}}})");
  BOOST_TEST(call("POST", "/apis/commit", commit).status == 200);
  BOOST_TEST(sql(kCountEntries) == "101");
}

BOOST_AUTO_TEST_CASE(a_rule_looks_up_each_of_many_references) {
  start(
      "",
      R"yaml(rules: [{rule: "self.spec.?tags.orValue([]).all(t, resources.get('test.example/v1', 'Item', 'v1', t).hasValue())"}])yaml");
  call("POST", "/apis/commit", creates("{}", 100));
  BOOST_TEST(create("a", tags(100, "n")).status == 201);
  BOOST_TEST(create("b", tags(101, "n")).status == 422);
}

BOOST_AUTO_TEST_SUITE_END()

}  // namespace writ::test
