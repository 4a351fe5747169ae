#include <boost/test/unit_test.hpp>

#include <atomic>
#include <future>
#include <random>

#include "events/log/read/history.h"
#include "service/resources/write/object.h"
#include "tests/acceptance/support/in_parallel.h"
#include "tests/service/resources/resource_process.h"
#include "tests/support/wait.h"

namespace writ::test {
namespace {

constexpr char kVersion[] = "personal.example/v1";
const std::string kOn = "on";

using Rule = std::function<bool(const JsonValue& note, ResourceLookup&)>;

/// Notes whose topic is `on` only if the rule allows it.
Definition switched_notes(const Rule& may_be_on) {
  Definition note = notes(R"({"indexes": {"topic": "/spec/topic"}})").front();
  note.revision = 1;
  note.validate = [may_be_on](const ResourceChange& change,
                              ResourceLookup& lookup) -> std::optional<RuleRefusal> {
    if (change.after == nullptr || change.after->text_at({"spec", "topic"}) != kOn ||
        may_be_on(*change.after, lookup))
      return std::nullopt;
    return RuleRefusal{"OtherIsOn", "only one may be on", "spec.topic"};
  };
  note.declaration = {};
  complete(&note);
  return note;
}

std::string name_of(const JsonValue& note) {
  return std::string(note.text_at({"metadata", "name"}));
}

bool is_on(const JsonValue* note) {
  return note != nullptr && note->text_at({"spec", "topic"}) == kOn;
}

/// `a1` and `b1` are a pair, of which one may be on.
bool partner_is_off(const JsonValue& note, ResourceLookup& lookup) {
  std::string partner = name_of(note);
  partner[0] = partner[0] == 'a' ? 'b' : 'a';
  return !is_on(lookup.get(kVersion, "Note", "v1", partner));
}

/// Of all notes, one may be on.
bool all_others_are_off(const JsonValue& note, ResourceLookup& lookup) {
  return std::ranges::all_of(
      lookup.list(kVersion, "Note", "topic", kOn),
      [&](const JsonValue* other) { return name_of(*other) == name_of(note); });
}

/// "" when it is written, else why the rules refuse it. Throws for every other reason.
std::string write(ResourceProcess& process, const ResourceProcess::Note& note,
                  bool dry_run = false) {
  try {
    process.write({note}, "default", dry_run);
    return "";
  } catch (const ResourceError& e) {
    if (e.causes.front().reason == "OtherIsOn") return "OtherIsOn";
    throw;
  }
}

/// The names of the notes that were on at a position, in order.
std::string on_at(ResourceProcess& process, const std::vector<std::string>& names,
                  Position position) {
  std::vector<std::string> streams;
  for (const std::string& name : names)
    streams.push_back(resource_stream("default", {notes("{}").front().type, "v1", name}));
  const auto states = process.pool.read(process.context().deadline, [&](Connection& one) {
    return read_states(one, streams, position);
  });
  std::string on;
  for (std::size_t i = 0; i < names.size(); ++i) {
    if (!states[i]) continue;
    const auto note = std::get<JsonValue>(parse_json(*states[i]->payload));
    if (is_on(&note)) on += names[i] + " ";
  }
  return on;
}

Position head(ResourceProcess& process) {
  return process.pool.read(process.context().deadline,
                           [](Connection& one) { return read_head(one).position; });
}

}  // namespace

BOOST_AUTO_TEST_SUITE(a_write_whose_rule_looks_at_others)

BOOST_AUTO_TEST_CASE(lets_no_forbidden_state_in_and_never_fails_for_being_overtaken) {
  const char* const given = std::getenv("WRIT_SEED");
  const std::uint64_t seed = given != nullptr ? std::stoull(given) : std::random_device()();
  BOOST_TEST_MESSAGE("WRIT_SEED=" << seed);
  const std::vector<std::string> names = {"a1", "a2", "b1", "b2"};
  struct Row {
    const char* name;
    Rule rule;
    std::vector<std::string> allowed;
  };
  for (const Row& row :
       {Row{"by name",
            partner_is_off,
            {"", "a1 ", "a2 ", "b1 ", "b2 ", "a1 a2 ", "a1 b2 ", "a2 b1 ", "b1 b2 "}},
        Row{"by index", all_others_are_off, {"", "a1 ", "a2 ", "b1 ", "b2 "}}}) {
    const TestDatabase database;
    ResourceProcess process(database, {switched_notes(row.rule)});
    for (const std::string& name : names) process.write({{name, "off", ""}});
    std::atomic<int> refused = 0;
    in_parallel(8, [&](int number) {
      std::mt19937_64 random(seed + static_cast<std::uint64_t>(number));
      for (int i = 0; i < 40; ++i) {
        const std::string text = std::to_string(number) + "-" + std::to_string(i);
        const std::string topic = random() % 2 == 0 ? kOn : "off";
        if (!write(process, {names[random() % names.size()], topic, text}).empty()) ++refused;
      }
    });
    BOOST_TEST(refused > 0, row.name);
    const Position last = head(process);
    BOOST_TEST(last.value > 100, row.name);
    for (Position at{1}; at <= last; ++at.value) {
      const std::string on = on_at(process, names, at);
      BOOST_TEST((std::ranges::find(row.allowed, on) != row.allowed.end()),
                 row.name << " at " << at.value << ": " << on);
    }
  }
}

// Each time the rule of `a1` runs, somebody writes `b1`. In the end the log is locked.
BOOST_AUTO_TEST_CASE(is_prepared_at_last_while_the_log_stands_still) {
  struct Row {
    const char* name;
    std::vector<std::string> topics;  ///< Of b1, before each time that the rule runs.
    std::string result;
  };
  for (const Row& row :
       {Row{"allowed at last", {"on", "off", "on", "on", "off", "off"}, ""},
        Row{"refused at last", {"off", "off", "off", "off", "on", "off"}, "OtherIsOn"}}) {
    const TestDatabase database;
    ResourceProcess* others = nullptr;
    std::size_t runs = 0;
    std::vector<std::future<void>> writes;
    bool stood_still = false;
    const auto overtake = [&](const JsonValue& note, ResourceLookup& lookup) {
      const bool is_off = partner_is_off(note, lookup);
      if (name_of(note) != "a1" || ++runs >= row.topics.size()) return is_off;
      writes.push_back(std::async(std::launch::async, [&, run = runs] {
        others->write({{"b1", row.topics[run], std::to_string(run)}});
      }));
      const auto is_done = [&] {
        return writes.back().wait_for(std::chrono::seconds(0)) == std::future_status::ready;
      };
      const bool is_last = runs + 1 == row.topics.size();
      wait_until([&] {
        stood_still = is_last && others->sequencer.status().queued > 0;
        return stood_still || is_done();
      });
      return is_off;
    };
    ResourceProcess process(database, {switched_notes(overtake)});
    others = &process;
    process.write({{"a1", "off", ""}, {"b1", row.topics[0], ""}});
    BOOST_TEST(write(process, {"a1", kOn, ""}) == row.result, row.name);
    for (std::future<void>& one : writes) one.get();
    BOOST_TEST(runs == 5u, row.name);
    BOOST_TEST(stood_still, row.name);
  }
}

// One of `b1` and `b2` is always on, but not the same one each time they are read.
BOOST_AUTO_TEST_CASE(is_judged_by_one_moment_in_a_dry_run_too) {
  for (const bool dry_run : {false, true}) {
    const TestDatabase database;
    ResourceProcess* others = nullptr;
    bool swapped = false;
    const auto both_are_off = [&](const JsonValue& note, ResourceLookup& lookup) {
      if (name_of(note) != "a1") return true;
      const bool is_off = !is_on(lookup.get(kVersion, "Note", "v1", "b1"));
      if (!std::exchange(swapped, true)) others->write({{"b1", kOn, ""}, {"b2", "off", ""}});
      return is_off && !is_on(lookup.get(kVersion, "Note", "v1", "b2"));
    };
    ResourceProcess process(database, {switched_notes(both_are_off)});
    others = &process;
    process.write({{"a1", "off", ""}, {"b1", "off", ""}, {"b2", kOn, ""}});
    const Position before = head(process);
    BOOST_TEST(write(process, {"a1", kOn, ""}, dry_run) == "OtherIsOn", "dry run: " << dry_run);
    BOOST_TEST(head(process).value == before.value + 2);  // the others' writes
  }
}

// `b1` is always in one of two lists, but moves from the second to the first between the two reads.
BOOST_AUTO_TEST_CASE(counts_from_the_first_look_at_a_type) {
  for (const bool limited : {false, true}) {
    const TestDatabase database;
    ResourceProcess* others = nullptr;
    bool moved = false;
    const auto nobody_is_there = [&](const JsonValue& note, ResourceLookup& lookup) {
      if (name_of(note) != "a1") return true;
      const auto is_empty = [&](const char* topic) {
        return lookup.list(kVersion, "Note", "topic", topic).empty();
      };
      const bool first = is_empty("first");
      if (!std::exchange(moved, true)) others->write({{"b1", "first", ""}});
      return limited ? first : first && is_empty("second");
    };
    ResourceLimits limits;
    if (limited) limits.kinds["Note.personal.example"].objects = 10;
    ResourceProcess process(database, {switched_notes(nobody_is_there)}, false, {}, limits);
    others = &process;
    process.write({{"b1", "second", ""}});
    BOOST_TEST(write(process, {"a1", kOn, ""}) == "OtherIsOn", "limited: " << limited);
  }
}

// There are six conflicts. The log is not locked for such a rule.
BOOST_AUTO_TEST_CASE(never_holds_others_up_when_its_rules_take_long) {
  constexpr int kOthers = 6;
  const TestDatabase database;
  ResourceProcess* others = nullptr;
  int runs = 0;
  const auto works_long = [&](const JsonValue& note, ResourceLookup& lookup) {
    if (name_of(note) != "a1") return true;
    const bool is_off = partner_is_off(note, lookup);
    for (const std::clock_t begun = std::clock(); std::clock() - begun < CLOCKS_PER_SEC / 5;) {
    }
    if (++runs <= kOthers) others->write({{"b1", "off", std::to_string(runs)}});
    return is_off;
  };
  ResourceProcess process(database, {switched_notes(works_long)});
  others = &process;
  process.write({{"a1", "off", ""}, {"b1", "off", ""}});
  runs = 0;
  BOOST_TEST(write(process, {"a1", kOn, ""}) == "");
  BOOST_TEST(runs > kOthers);
}

BOOST_AUTO_TEST_SUITE_END()

}  // namespace writ::test
