// Lists in pages, with changes between two pages.

#include <boost/test/unit_test.hpp>
#include <functional>

#include "tests/acceptance/support/log_checks.h"
#include "tests/acceptance/support/resources.h"

namespace writ::test {
namespace {

/// Creates notes, and reads lists of them as `NAMESPACE/NAME` with spaces between.
struct Pages : ResourceFixture {
  void note(const std::string& name_space, const std::string& name,
            const std::string& spec = R"({"text":"t"})", const std::string& labels = "{}") {
    const HttpAnswer made = client.call("POST", note_path(name_space),
                                        R"({"metadata":{"name":")" + name + R"(","labels":)" +
                                            labels + R"(},"spec":)" + spec + "}");
    BOOST_REQUIRE_MESSAGE(made.status == 201, made.body);
  }
  void notes(const std::string& names) {
    std::istringstream all(names);
    for (std::string name; all >> name;) note("a", name);
  }
  void patch(const std::string& name, const std::string& spec) {
    const HttpAnswer done = client.call("PATCH", note_path("a", name), R"({"spec":)" + spec + "}");
    BOOST_REQUIRE_MESSAGE(done.status == 200, done.body);
  }
  void remove(const std::string& name) {
    BOOST_REQUIRE(client.call("DELETE", note_path("a", name)).status == 200);
  }

  static std::string names(const HttpAnswer& answer) {
    BOOST_REQUIRE_MESSAGE(answer.status == 200, answer.body);
    std::string all;
    const Json body = answer.json();
    for (const Json& item : body.at("items").elements())
      all += (all.empty() ? "" : " ") + text_at(item, {"metadata", "namespace"}) + "/" +
             text_at(item, {"metadata", "name"});
    return all;
  }
  static std::string next_of(const HttpAnswer& answer) {
    return text_at(answer.json(), {"metadata", "continue"});
  }

  HttpAnswer page(const std::string& path, const std::string& cursor = "") {
    return client.get(path + (cursor.empty() ? "" : "&continue=" + cursor));
  }
  /// All pages, with ` | ` between them; `between` runs after each.
  std::string walk(
      const std::string& path, const std::function<void()>& between = [] {}) {
    std::string all, cursor;
    for (int pages = 0; pages < 30; ++pages) {
      const HttpAnswer answer = page(path, cursor);
      if (answer.status != 200) return all + " | " + error_text(answer);
      all += (all.empty() ? "" : " | ") + names(answer);
      cursor = next_of(answer);
      if (cursor.empty()) return all;
      between();
    }
    return all + " without an end";
  }

  const std::string a = note_path("a") + "?limit=2", everywhere = kApi + "notes?limit=2";
};

}  // namespace

BOOST_FIXTURE_TEST_SUITE(resources_pages, Pages)

BOOST_AUTO_TEST_CASE(pages_follow_each_other_by_bytes_and_end_exactly) {
  BOOST_TEST(walk(a) == "");
  notes("b Z a a.b a-b aa");
  BOOST_TEST(walk(a) == "a/Z a/a | a/a-b a/a.b | a/aa a/b");
  note("a:b", "n");
  note("a-b", "n");
  note("ab", "n");
  BOOST_TEST(walk(everywhere) == "a/Z a/a | a/a-b a/a.b | a/aa a/b | a-b/n a:b/n | ab/n");
  BOOST_TEST(walk(a + "&below=true") == "a/Z a/a | a/a-b a/a.b | a/aa a/b | a:b/n");
  BOOST_TEST(names(client.get(note_path("a") + "?below=true")) ==
             "a/Z a/a a/a-b a/a.b a/aa a/b a:b/n");
}

BOOST_AUTO_TEST_CASE(limits_mean_what_kubernetes_clients_mean) {
  notes("a b c");
  const std::string path = note_path("a") + "?limit=";
  BOOST_TEST(names(client.get(path + "0")) == "a/a a/b a/c");
  BOOST_TEST(names(client.get(path + "1001")) == "a/a a/b a/c");
  BOOST_TEST(names(client.get(path + "3")) == "a/a a/b a/c");
  BOOST_TEST(next_of(client.get(path + "3")) == "");
  for (const char* bad : {"1.5", "-1", "x", "99999999999999999999", "1%20"})
    BOOST_TEST(error_text(client.get(path + bad)) == "400 BadRequest BadRequest", bad);
  for (const char* pages : {"consistent", "live"})
    for (const char* bad : {"0", "1.5"})
      BOOST_TEST(error_text(client.get(path + bad + "&consistency=" + pages)) ==
                     "400 BadRequest BadRequest",
                 pages << " " << bad);
  BOOST_TEST(error_text(client.get(path + "1&consistency=mostly")) == "400 BadRequest BadRequest");

  // A larger limit gives the largest page, and the way to the next one.
  for (int commit = 0; commit < 10; ++commit) {
    std::string creates;
    for (int i = 0; i < 100; ++i)
      creates += std::string(i == 0 ? "[" : ",") +
                 R"({"op":"create","apiVersion":"personal.example/v1alpha1",)" +
                 R"("kind":"Note","namespace":"a","object":{"spec":{"text":""}}})";
    BOOST_REQUIRE(client.commit(creates + "]").status == 200);
  }
  for (const char* pages : {"snapshot", "consistent", "live"}) {
    const HttpAnswer first = client.get(path + "5000&consistency=" + pages);
    BOOST_REQUIRE_MESSAGE(first.status == 200, first.body);
    BOOST_TEST(first.json().at("items").elements().size() == 1000u);
    const std::string rest = path + "5000&consistency=" + pages + "&continue=" + next_of(first);
    BOOST_TEST(client.get(rest).json().at("items").elements().size() == 3u);
  }
}

BOOST_AUTO_TEST_CASE(a_snapshot_shows_one_moment_whatever_is_written) {
  notes("b d f h j");
  const HttpAnswer first = page(a);
  const std::string moment = text_at(first.json(), {"metadata", "resourceVersion"});
  notes("a c e z");             // on both sides of the cursor
  remove("f");                  // gone
  remove("h"), note("a", "h");  // and there again
  patch("j", R"({"text":"new"})");
  const HttpAnswer second = page(a, next_of(first)), third = page(a, next_of(second));
  BOOST_TEST(names(first) + " | " + names(second) + " | " + names(third) ==
             "a/b a/d | a/f a/h | a/j");
  BOOST_TEST(text_at(third.json(), {"metadata", "resourceVersion"}) == moment);
  BOOST_TEST(third.body.find("new") == std::string::npos);
  BOOST_TEST(next_of(third) == "");
  BOOST_TEST(names(client.get(note_path("a"))) == "a/a a/b a/c a/d a/e a/h a/j a/z");
  // The same moment by its number.
  BOOST_TEST(
      names(client.get(note_path("a") + "?resourceVersionMatch=Exact&resourceVersion=" + moment)) ==
      "a/b a/d a/f a/h a/j");
}

BOOST_AUTO_TEST_CASE(any_change_of_the_type_ends_a_consistent_list_and_nothing_else_does) {
  notes("a b c d");
  const std::string path = a + "&consistency=consistent";
  const auto second_after = [&](const std::function<void()>& change) {
    const std::string cursor = next_of(page(path));
    change();
    const HttpAnswer answer = page(path, cursor);
    return answer.status == 200 ? names(answer) : error_text(answer);
  };
  const std::string expired = "410 Expired ResourceExpired";
  BOOST_TEST(second_after([] {}) == "a/c a/d");
  BOOST_TEST(second_after([&] {
               client.call("POST", task_path("a"), R"({"metadata":{"name":"t"}})");
             }) == "a/c a/d");
  BOOST_TEST(second_after([&] { patch("a", R"({"text":"t"})"); }) == "a/c a/d");  // no change
  BOOST_TEST(second_after([&] { patch("a", R"({"text":"u"})"); }) == expired);
  BOOST_TEST(second_after([&] { note("b", "x"); }) == expired);
  BOOST_TEST(second_after([&] { note("a", "x"); }) == expired);
  BOOST_TEST(second_after([&] { remove("x"); }) == expired);
  BOOST_TEST(second_after([&] {
               const std::string b = note_path("a", "b");
               const std::string same = client.get(b).body;
               BOOST_REQUIRE(client.call("PUT", b, replaced(same, R"("t")", R"("u")")).status ==
                             200);
             }) == expired);
  BOOST_TEST(second_after([&] {
               client.call("PATCH", note_path("a", "b"),
                           R"([{"op":"replace","path":"/spec/text","value":"v"}])");
             }) == expired);
  BOOST_TEST(second_after([&] {
               client.call("PATCH", note_path("a", "a"), R"({"metadata":{"labels":{"l":"1"}}})");
             }) == expired);
  BOOST_TEST(second_after([&] {
               client.call("PATCH", note_path("a", "a") + "/status", R"({"status":{"phase":"x"}})");
             }) == expired);
}

BOOST_AUTO_TEST_CASE(a_live_walk_meets_what_stays_once_and_comes_to_an_end) {
  notes("b d f h j");
  int step = 0;
  BOOST_TEST(walk(a + "&consistency=live", [&] {
               // On both sides of the cursor.
               if (++step == 1) notes("a e"), remove("b"), remove("f");
               if (step == 2) notes("i k l");
               if (step > 2) note("a", "z" + std::to_string(step));
             }) == "a/b a/d | a/e a/h | a/i a/j");
}

BOOST_AUTO_TEST_CASE(indexes_are_read_in_pages_in_their_order) {
  const auto in_topic = [&](const std::string& name, const std::string& topic, int count) {
    note("a", name,
         R"({"text":"t","topic":")" + topic + R"(","count":)" + std::to_string(count) + "}");
  };
  in_topic("a", "tea", 3), in_topic("b", "tea", 10), in_topic("c", "tea", 1);
  in_topic("d", "rum", 2), in_topic("e", "tea", 2), in_topic("f", "tea", 2);
  note("b", "g", R"({"text":"t","topic":"tea","count":0})");
  BOOST_TEST(walk(a + "&index=topic&value=tea") == "a/a a/b | a/c a/e | a/f");
  const std::string ordered = kApi + "notes?limit=2&index=counted&value=tea";
  BOOST_TEST(walk(ordered) == "a/c a/e | a/f a/a | a/b b/g");
  BOOST_TEST(walk(ordered + "&descending=true") == "b/g a/b | a/a a/f | a/e a/c");
  int step = 0;
  BOOST_TEST(walk(ordered + "&consistency=live", [&] {
               // One moves back behind the cursor, another ahead of it.
               if (++step == 1) patch("b", R"({"count":0})"), patch("c", R"({"count":4})");
             }) == "a/c a/e | a/f a/a | a/c b/g");
  for (const char* bad : {"?index=counted&value=tea", "?limit=2&index=nothing&value=tea",
                          "?limit=2&index=topic&value=tea&consistency=snapshot",
                          "?limit=2&index=topic&value=tea&at=1"})
    BOOST_TEST(error_text(client.get(note_path("a") + bad)) == "400 BadRequest BadRequest", bad);
}

BOOST_AUTO_TEST_CASE(selectors_choose_on_each_page) {
  for (int i = 0; i < 9; ++i)
    note("a", "n" + std::to_string(i), R"({"text":"t"})",
         i % 3 == 0 ? R"({"l":"yes"})" : R"({"l":"no"})");
  BOOST_TEST(walk(a + "&labelSelector=l%3Dyes") == "a/n0 a/n3 | a/n6");
  BOOST_TEST(walk(a + "&labelSelector=l%3Dperhaps") == "");
}

BOOST_AUTO_TEST_CASE(a_cursor_is_good_for_its_own_list_alone) {
  notes("a b c d");
  const std::string selected = a + "&labelSelector=%21l";
  const std::string cursor = next_of(page(selected));
  BOOST_REQUIRE(!cursor.empty());
  BOOST_TEST(names(page(selected, cursor)) == "a/c a/d");
  BOOST_TEST(names(page(note_path("a") + "?limit=1&labelSelector=%21l", cursor)) == "a/c");
  std::string changed = cursor;
  changed[cursor.size() / 2] = changed[cursor.size() / 2] == 'A' ? 'B' : 'A';
  const std::string others[][2] = {
      {selected, changed},
      {selected, cursor.substr(0, cursor.size() - 4)},
      {selected, "x"},
      {selected, "AAAA"},
      {a, cursor},
      {a + "&labelSelector=l", cursor},
      {selected + "&fieldSelector=metadata.name%3Dc", cursor},
      {selected + "&below=true", cursor},
      {selected + "&consistency=live", cursor},
      {selected + "&consistency=consistent", cursor},
      {selected + "&index=topic&value=x", cursor},
      {kApi + "notes?limit=2&labelSelector=%21l", cursor},
      {note_path("b") + "?limit=2&labelSelector=%21l", cursor},
      {task_path("a") + "?limit=2&labelSelector=%21l", cursor},
  };
  for (const auto& [path, text] : others)
    BOOST_TEST(error_text(page(path, text)) == "400 BadRequest ResourceContinueInvalid",
               path << " " << text);
}

BOOST_AUTO_TEST_CASE(cursors_survive_a_restart_and_are_known_to_other_services) {
  notes("a b c d e");
  for (const char* pages : {"snapshot", "consistent", "live"}) {
    const std::string path = a + "&consistency=" + pages;
    const std::string cursor = next_of(page(path));
    WritProcess other(definitions.with(on(database)));
    BOOST_TEST(names(ResourceClient(other.port()).get(path + "&continue=" + cursor)) == "a/c a/d",
               pages);
  }
}

BOOST_AUTO_TEST_CASE(a_page_of_large_objects_is_short) {
  for (const char* name : {"a", "b", "c", "d", "e", "f", "g", "h", "i", "j",
                           "k", "l", "m", "n", "o", "p", "q", "r", "s", "t"})
    note("a", name, R"({"text":")" + std::string(900'000, 'x') + R"("})");
  const std::string path = note_path("a") + "?limit=500";
  const HttpAnswer first = page(path);
  BOOST_TEST(first.body.size() < 18'000'000);
  BOOST_TEST(names(first) + " " + names(page(path, next_of(first))) ==
             "a/a a/b a/c a/d a/e a/f a/g a/h a/i a/j a/k a/l a/m a/n a/o a/p a/q a/r a/s a/t");
}

BOOST_AUTO_TEST_SUITE_END()

}  // namespace writ::test
