#include <boost/test/unit_test.hpp>

#include "tests/acceptance/support/in_parallel.h"
#include "tests/lifecycle/store.h"

namespace writ::test {
namespace {

constexpr char kReleasedEarly[] = R"({"released":1})";
constexpr char kReleasedLate[] = R"({"released":9})";

std::string max_jobs(int objects) {
  return "kinds: {Job.acme.example: {objects: " + std::to_string(objects) + "}}";
}

/// Restarts with a limit of exactly the bytes that are stored.
void fill_quota(Store& store) {
  store.restart("bytes: " + store.sql("SELECT sum(bytes) FROM resources"));
}

int patch_status(Store& store, const std::string& name, const std::string& status) {
  return store.call("PATCH", Store::job(name + "/status"), R"({"status":)" + status + "}").status;
}

}  // namespace

BOOST_AUTO_TEST_SUITE(eviction)

BOOST_AUTO_TEST_CASE(looks_past_released_objects_of_another_kind) {
  Store store(max_jobs(1));
  store.create(1001, {.name = "report", .spec = kReleasedEarly, .kind = "Report"});
  store.create({{"old", {}, kReleasedLate}});
  BOOST_TEST(store.try_create({"new"}).status == 200);
  BOOST_TEST(store.names() == "new");
  BOOST_TEST(store.count() == 1002);
}

BOOST_AUTO_TEST_CASE(looks_past_candidates_that_must_stay) {
  for (const auto& [kept, bytes] : {std::pair(17, 1'000'000U), std::pair(1001, 1U)}) {
    Store store(max_jobs(kept + 2));
    store.create(kept, {"kept", {}, spec_of_size(bytes, R"("released":5,"keep":true)")});
    store.create({{"first", {}, kReleasedEarly}, {"last", {}, kReleasedLate}});
    store.create(2, {"new"});
    BOOST_TEST(store.count("name IN ('first', 'last')") == 0);
    BOOST_TEST(error_text(store.try_create({"more"})) == "403 Forbidden ResourceQuotaExceeded");
  }
}

BOOST_AUTO_TEST_CASE(takes_many_small_objects_for_a_large_one_and_no_more) {
  Store store;
  store.create(600, {"small", {}, kReleasedEarly});
  const auto stored = [&] { return std::stol(store.sql("SELECT sum(bytes) FROM resources")); };
  const long limit = stored();
  fill_quota(store);
  BOOST_TEST(store.try_create({"large", {}, spec_of_size(100'000)}).status == 200);
  BOOST_TEST(stored() <= limit);
  BOOST_TEST(stored() > limit - limit / 590);
  BOOST_TEST(store.verify() == "");
}

BOOST_AUTO_TEST_CASE(is_limited_by_index_entries) {
  Store store;
  for (const char* name : {"a", "b", "c", "d", "e"})
    store.create({{name, {}, spec_with_entries(4100, R"("released":1)")}});
  store.restart(max_jobs(1));
  const HttpAnswer refused = store.try_create({"new"});
  BOOST_TEST_REQUIRE(error_text(refused) == "403 Forbidden ResourceQuotaExceeded");
  BOOST_TEST(contains(refused.message(), "index entries, the most for one write"));
  BOOST_TEST(store.names() == "a b c d e");
  store.remove("a");
  BOOST_TEST(store.try_create({"new"}).status == 200);
  BOOST_TEST(store.names() == "new");
}

BOOST_AUTO_TEST_CASE(serves_concurrent_writers_beyond_the_first_page) {
  Store store(max_jobs(129 + 20));
  store.create(129, {"kept", {}, R"({"released":1,"keep":true})"});
  store.create(20, {"old", {}, kReleasedLate});
  in_parallel(4, [&](int writer) {
    for (int i = 0; i < 5; ++i) {
      const HttpAnswer response = store.try_create({"new" + std::to_string(writer * 5 + i)});
      require(response.status == 200, response.body);
    }
  });
  BOOST_TEST(store.count("name LIKE 'old%'") == 0);
  BOOST_TEST(store.count() == 129 + 20);
}

BOOST_AUTO_TEST_CASE(spares_an_object_that_becomes_an_owner_meanwhile) {
  Store store(max_jobs(1));
  for (int round = 0; round < 30; ++round) {
    store.create({{"old", {}, kReleasedEarly}});
    const Item child{.name = "child", .owners = {"old"}, .kind = "Report"};
    in_parallel(2, [&](int writer) { store.try_create(writer == 0 ? Item{"new"} : child); });
    BOOST_TEST_REQUIRE(store.count("name IN ('new', 'child')") == 1);
    store.remove(store.names());
  }
}

BOOST_AUTO_TEST_CASE(ignores_finalizers_unless_the_type_opts_out) {
  const Item held{"held", {}, kReleasedEarly, "acme.example/cleanup"};
  Store ignoring(max_jobs(1));
  ignoring.create({held});
  BOOST_TEST(ignoring.try_create({"new"}).status == 200);
  Store store(max_jobs(1), "ignoreFinalizers: false");
  store.create({held});
  BOOST_TEST(store.try_create({"new"}).status == 403);
  store.finalize("held");
  BOOST_TEST(store.try_create({"new"}).status == 200);
  BOOST_CHECK_EXCEPTION(Store("{}", "ignoreFinalizers: never"), std::runtime_error,
                        [](const auto& e) { return contains(e.what(), "must be true or false"); });
}

BOOST_AUTO_TEST_CASE(names_its_cause_only_to_readers_who_may_see_it) {
  Store store(max_jobs(1));
  store.tokens.create("reader", "auditor", "ns:a");
  store.restart(max_jobs(1));
  for (const std::string name_space : {"ab", "a:b"}) {
    store.create({{"old", {}, kReleasedEarly}});
    store.create({{.name = "secret", .spec = kReleasedEarly, .name_space = name_space}});
    const std::string position = store.sql("SELECT max(position) FROM events");
    for (const auto& [method, request] : std::map<std::string, std::string>{
             {"GetEvent", R"({"position":)" + position + "}"},
             {"ListChanges", R"({"filter":{"resource":"jobs.v1.acme.example/a/old"}})"}}) {
      const std::string body =
          store.call("POST", "/writ.audit.v1.AuditService/" + method, request, "reader").body;
      BOOST_TEST(contains(body, "made_room_for"), body);
      BOOST_TEST(contains(body, "secret") == (name_space == "a:b"), body);
    }
  }
}

BOOST_AUTO_TEST_SUITE_END()

BOOST_AUTO_TEST_SUITE(a_status)

BOOST_AUTO_TEST_CASE(counts_against_the_quota) {
  for (const char* limits : {"bytes: 10Ki", "kinds: {Job.acme.example: {bytes: 10Ki}}"}) {
    Store store(limits);
    store.create({{"j"}});
    BOOST_TEST_REQUIRE(patch_status(store, "j", spec_of_size(1'000'000)) == 403);
    std::size_t bytes = 9000;
    while (bytes < 20'000 && patch_status(store, "j", spec_of_size(bytes + 500)) == 200)
      bytes += 500;
    BOOST_TEST(bytes == 14'000U);  // 10 KiB, and the allowance of 4 KiB
  }
}

BOOST_AUTO_TEST_CASE(can_finish_every_object_at_a_full_quota) {
  Store store;
  store.create(10, {"j"});
  patch_status(store, "j0", spec_of_size(5000));
  fill_quota(store);
  BOOST_TEST(patch_status(store, "j0", R"({"phase":"Done"})") == 200);
  for (int i = 1; i < 10; ++i)
    BOOST_TEST(patch_status(store, "j" + std::to_string(i), spec_of_size(1000)) == 200);
  BOOST_TEST(patch_status(store, "j1", spec_of_size(1025)) == 403);
  // The allowance cannot be moved into the spec and used again.
  Json move = store.operation("patch", "j1");
  move["patch"] = Json::object({{"status", Json()}, {"spec", Json::parse(spec_of_size(900))}});
  BOOST_TEST(store.commit({move}).status == 403);
  BOOST_TEST(patch_status(store, "j1", "null") == 200);
  BOOST_TEST(store.remove("j2").status == 200);
}

BOOST_AUTO_TEST_SUITE_END()

}  // namespace writ::test
