// A cascade has the same result whether it fits into one write (100 objects, 512 KiB) or not.

#include <boost/test/unit_test.hpp>

#include "tests/lifecycle/store.h"

namespace writ::test {
namespace {

constexpr char kCleanup[] = "acme.example/cleanup";
constexpr char kTerminating[] = "data::text LIKE '%deletionTimestamp%'";
constexpr char kOwned[] = "data::text LIKE '%ownerReferences%'";
constexpr char kNotByBob[] = R"({"notBy":"bob"})";

}  // namespace

BOOST_FIXTURE_TEST_SUITE(orphaning, Store)

BOOST_AUTO_TEST_CASE(is_honoured_however_it_is_requested) {
  const auto check = [&](const std::string& how, const auto& request, const char* finalizer = "") {
    create({{"top", {}, "{}", finalizer}, {"child", {"top"}}, {"grandchild", {"child"}}});
    BOOST_TEST(request().status == 200, how);
    BOOST_REQUIRE_MESSAGE(names() == "child grandchild", how << ": " << names());
    BOOST_TEST(count(kOwned) == 1, how);
    remove("child");
  };
  for (const std::string query :
       {"propagationPolicy=Orphan", "orphanDependents=True", "orphanDependents="})
    check(query, [&] { return call("DELETE", job("top?" + query), "{}"); });
  for (const char* body : {R"({"propagationPolicy":"Orphan"})", R"({"orphanDependents":true})"})
    check(body, [&] { return call("DELETE", job("top"), body); });
  check(
      "finalizer", [&] { return remove("top"); }, "orphan");
  check("commit",
        [&] { return commit({operation("delete", "top")}, "?propagationPolicy=Orphan"); });
  check("operation", [&] {
    Json one = operation("delete", "top");
    one["propagationPolicy"] = "Orphan";
    return commit({one});
  });
  BOOST_TEST(verify() == "");
}

BOOST_AUTO_TEST_CASE(survives_a_second_delete_and_a_crash) {
  create({{"top"}});
  create(1001, {"child", {"top"}});
  BOOST_TEST(remove("top?propagationPolicy=Orphan").status == 200);
  remove("top?propagationPolicy=Background");
  settle();
  BOOST_TEST(count() == 1001);
  BOOST_TEST(count(kOwned) + count(kTerminating) == 0);
  BOOST_TEST(verify() == "");
}

BOOST_AUTO_TEST_CASE(keeps_live_owners_and_drops_terminating_ones) {
  create({{"top"},
          {"live"},
          {"ending", {}, "{}", kCleanup},
          {"x", {"top", "live"}},
          {"y", {"top", "ending"}}});
  remove("ending");
  remove("top?propagationPolicy=Orphan");
  settle();
  BOOST_TEST(names() == "ending* live x y");
  remove("live");
  BOOST_TEST(names() == "ending* y");
}

BOOST_AUTO_TEST_CASE(waits_for_a_rule_and_cannot_turn_into_a_deletion) {
  create({{"top"}, {"child", {"top"}, R"({"frozen":true})"}});
  remove("top?propagationPolicy=Orphan");
  BOOST_TEST(finalize("top").status == 422);
  remove("top?propagationPolicy=Background");
  BOOST_TEST(names() == "child top*");
  call("PATCH", job("child"), R"({"spec":{"frozen":null}})");
  remove("top");
  BOOST_TEST(names() == "child");
}

BOOST_AUTO_TEST_SUITE_END()

BOOST_FIXTURE_TEST_SUITE(foreground_deletion, Store)

BOOST_AUTO_TEST_CASE(waits_for_finalizing_descendants) {
  for (const int siblings : {1, 101}) {
    create({{"top"}, {"middle", {"top"}}, {"low", {"middle"}, "{}", kCleanup}});
    create(siblings, {"sibling", {"top"}});
    BOOST_TEST(contains(remove("top?propagationPolicy=Foreground").body, "foregroundDeletion"));
    settle();
    BOOST_TEST(names() == "low* middle* top*");
    BOOST_TEST(finalize("low").status == 200);
    BOOST_TEST(await_count(0) == 0);
  }
  BOOST_TEST(verify() == "");
}

BOOST_AUTO_TEST_CASE(waits_for_a_child_that_was_terminating_before) {
  create({{"top", {}, "{}", kCleanup}, {"child", {"top"}, "{}", kCleanup}});
  remove("child");
  BOOST_TEST(contains(remove("top?propagationPolicy=Foreground").body, "foregroundDeletion"));
  finalize("child");
  BOOST_TEST(await_count(0, "data::text LIKE '%foregroundDeletion%'") == 0);
  BOOST_TEST(names() == "top*");
  finalize("top");
  BOOST_TEST(names() == "");
}

BOOST_AUTO_TEST_CASE(is_immediate_when_nothing_blocks_it) {
  create({{"top"}, {"plain", {"top"}}});
  Json child = Item{"child", {"top"}, "{}", kCleanup}.object();
  child["metadata"]["ownerReferences"].elements()[0]["blockOwnerDeletion"] = Json::boolean(false);
  call("POST", jobs(), child.dump());
  remove("top?propagationPolicy=Foreground");
  BOOST_TEST(names() == "child*");
}

BOOST_AUTO_TEST_SUITE_END()

BOOST_FIXTURE_TEST_SUITE(a_cascade, Store)

BOOST_AUTO_TEST_CASE(passes_shared_children) {
  for (const auto& [shared, bytes] : {std::pair(101, 1U), std::pair(2, 300'000U)}) {
    create({{"a"}, {"b"}, {.name = "far", .name_space = "z"}});
    create(shared, {"shared", {"a", "b"}, spec_of_size(bytes)});
    create(3, {.name = "own", .owners = {"a"}, .kind = "Report"});
    create(101, {.name = "far", .owners = {"far"}, .name_space = "z"});
    remove("a");
    call("DELETE", jobs("z") + "/far");
    BOOST_TEST_REQUIRE(await_count(shared + 1) == shared + 1);
    BOOST_TEST(count("(name LIKE 'shared%' OR name = 'b')") == shared + 1);
    remove("b");
    BOOST_TEST(await_count(0) == 0);
  }
}

BOOST_AUTO_TEST_CASE(passes_children_whose_other_owners_exceed_what_one_write_may_read) {
  create({{"top"}});
  create(17, {"large", {}, spec_of_size(1'000'000)});
  for (int i = 0; i < 17; ++i)
    create({{"child" + std::to_string(i), {"top", "large" + std::to_string(i)}}});
  BOOST_TEST_REQUIRE(remove("top").status == 200);
  BOOST_TEST(await_count(0, "name = 'top'") == 0);
  BOOST_TEST(count() == 34);
}

BOOST_AUTO_TEST_CASE(passes_children_and_owners_that_rules_keep) {
  create({{"top"}});
  create(101, {"owner", {"top"}});
  std::vector<Item> kept(101, {"", {}, R"({"onlyBy":"nobody"})"});
  for (std::size_t i = 0; i < kept.size(); ++i) {
    kept[i].name = "kept" + std::to_string(i);
    kept[i].owners = {"top", "owner" + std::to_string(i)};
  }
  create(kept);
  create(101, {.name = "free", .owners = {"top"}, .kind = "Report"});
  remove("top");
  settle();
  BOOST_TEST(count() == 203);
  BOOST_TEST(count(kTerminating) == 102);
}

BOOST_AUTO_TEST_CASE(deletes_nothing_that_the_requester_may_not) {
  create({{"top", {}, "{}", kCleanup}, {"child", {"top"}, kNotByBob}});
  remove("top", "bob");
  settle();
  BOOST_TEST(names() == "child top*");
  BOOST_TEST(finalize("top").status == 200);  // by alice, who has not asked for the deletion
  settle();
  BOOST_TEST(names() == "child top*");
}

BOOST_AUTO_TEST_CASE(runs_and_is_recorded_as_the_requester) {
  create({{"top"}});
  create(150, {"child", {"top"}, R"({"onlyBy":"bob"})"});
  call("DELETE", job("top"), "", "bob", {{"Writ-Reason", "tidy up"}});
  settle();
  BOOST_TEST(count() == 0);
  BOOST_TEST(sql("SELECT string_agg(DISTINCT actor || ': ' || reason, ', ') FROM events"
                 " WHERE type IN ('resource.removed', 'resource.deletion_requested')") ==
             "bob: tidy up");
}

BOOST_AUTO_TEST_CASE(is_completed_for_a_second_requester_and_not_for_an_earlier_namesake) {
  for (int incarnation = 0; incarnation < 2; ++incarnation) {
    create({{"top"}});
    create(201, {"child", {"top"}, kNotByBob});
    const std::string marked = remove("top", "bob").body;
    settle();
    BOOST_TEST(count() == 202);
    BOOST_TEST(remove("top", "bob").body == marked);
    remove("top", "alice");
    BOOST_TEST(await_count(0) == 0);
  }
  BOOST_TEST(verify() == "");
}

BOOST_AUTO_TEST_CASE(says_why_it_is_blocked) {
  create({{"a"}, {"b"}, {"free"}, {"x", {"a"}, kNotByBob}, {"y", {"b"}, R"({"frozen":true})"}});
  const std::string deleting = "a rule rejects deleting jobs.v1.acme.example/a/x: ";
  const std::string orphaning = "a rule rejects orphaning jobs.v1.acme.example/a/y: ";
  BOOST_TEST(remove("free").header("Warning") == "");
  BOOST_TEST(contains(remove("a", "bob").header("Warning"), deleting));
  BOOST_TEST(
      contains(commit({operation("delete", "b")}, "?propagationPolicy=Orphan").header("Warning"),
               orphaning));
  settle();
  BOOST_TEST(contains(server->news(), deleting), server->news());
  BOOST_TEST(contains(server->news(), orphaning), server->news());
}

BOOST_AUTO_TEST_CASE(of_heavily_indexed_objects_takes_smaller_steps) {
  create({{"top"}});
  for (const char* name : {"x", "y", "z"}) create({{name, {"top"}, spec_with_entries(8100)}});
  BOOST_TEST(remove("top").status == 200);
  BOOST_TEST(await_count(0) == 0);
  BOOST_TEST(sql("SELECT count(DISTINCT envelope::jsonb ->> 'command') FROM events"
                 " WHERE type = 'resource.removed' AND stream ~ '/[xyz]$'") == "2");
}

BOOST_AUTO_TEST_CASE(that_only_marks_them_takes_one) {
  create({{"top"}});
  for (const char* name : {"x", "y"}) create({{name, {"top"}, spec_with_entries(8100), kCleanup}});
  BOOST_TEST(remove("top").status == 200);
  BOOST_TEST(await_count(2) == 2);
  BOOST_TEST(names() == "x* y*");
  BOOST_TEST(sql("SELECT count(DISTINCT envelope::jsonb ->> 'command') FROM events"
                 " WHERE envelope::jsonb -> 'detail' ? 'deleted_with'") == "1");
}

BOOST_AUTO_TEST_CASE(of_a_retired_type_ends_only_if_requested_since) {
  create({{"top"}, {"earlier"}, {"kept", {"earlier"}, R"({"onlyBy":"nobody"})"}});
  create(101, {"child", {"top"}});
  remove("earlier");
  std::filesystem::remove(directory.path() / "types/jobs.yaml");
  tokens.create("root", "admin", "*");
  restart();
  BOOST_TEST(remove("top", "root").status == 200);
  settle();
  BOOST_TEST(names().substr(0, 100) == "earlier* kept");
}

BOOST_AUTO_TEST_SUITE_END()

BOOST_FIXTURE_TEST_SUITE(the_last_owner, Store)

BOOST_AUTO_TEST_CASE(is_deleted_by_someone_who_must_pass_the_rules) {
  for (const auto& [children, finalizer] :
       std::map<int, std::string>{{1, kCleanup}, {5, ""}, {501, ""}}) {
    create({{"a", {}, "{}", finalizer}, {"b"}});
    create(children, {"child", {"a", "b"}, kNotByBob});
    remove("a", "alice");
    remove("b", "bob");
    settle();
    BOOST_TEST(count("name LIKE 'child%'") == children);
    if (!finalizer.empty()) finalize("a");
    BOOST_TEST(count("name = 'a'") == 0);
    remove("b", "alice");
    BOOST_TEST_REQUIRE(await_count(0) == 0);
  }
}

BOOST_AUTO_TEST_CASE(decides_between_orphaning_and_deleting) {
  for (const bool orphans_last : {false, true}) {
    for (const auto& [children, together] :
         {std::pair(5, true), std::pair(101, true), std::pair(301, false)}) {
      const int left = count() + (orphans_last ? children : 0);
      create({{"a"}, {"b"}});
      create(children, {"c" + std::to_string(count()) + "-", {"a", "b"}});
      std::vector<Json> both = {operation("delete", "a"), operation("delete", "b")};
      both[orphans_last ? 1 : 0]["propagationPolicy"] = "Orphan";
      if (together)
        commit(both);
      else
        for (const Json& one : both) commit({one});
      BOOST_TEST_REQUIRE(await_count(0, "name IN ('a', 'b')") == 0);
      BOOST_TEST(await_count(left) == left);
      BOOST_TEST(count(kOwned) == 0);
    }
  }
}

BOOST_AUTO_TEST_CASE(within_one_cascade_is_the_one_that_orphans) {
  for (const int children : {5, 301}) {
    const int left = count() + children;
    create({{"top"}, {"middle", {"top"}, "{}", "orphan"}});
    create(children,
           {.name = "c" + std::to_string(left), .owners = {"top", "middle"}, .kind = "Report"});
    remove("top");
    BOOST_TEST_REQUIRE(await_count(0, "name IN ('top', 'middle')") == 0);
    BOOST_TEST(count() == left);
  }
}

BOOST_AUTO_TEST_SUITE_END()

}  // namespace writ::test
