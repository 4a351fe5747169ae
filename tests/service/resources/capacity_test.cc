#include <boost/test/unit_test.hpp>

#include <atomic>

#include "events/log/read/history.h"
#include "projections/resources/lookup.h"
#include "projections/resources/table.h"
#include "schema/resources/definition/definition_file.h"
#include "tests/acceptance/support/in_parallel.h"
#include "tests/service/resources/resource_process.h"

namespace writ::test {
namespace {

using Verb = ResourceOperation::Verb;

constexpr char kCapacitySchema[] =
    R"({"type":"object","properties":{"spec":{"type":"object","properties":{
  "done":{"type":"boolean"},"keep":{"type":"boolean"},"text":{"type":"string"},
  "needs":{"type":"array","items":{"type":"string"}}}}}})";

/// The same as `jobs` in expressions.
constexpr char kJobs[] = R"yaml(
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: jobs.acme.example}
spec:
  group: acme.example
  scope: Namespaced
  names: {plural: jobs, kind: Job}
  versions:
  - name: v1
    served: true
    storage: true
    schema:
      openAPIV3Schema:
        type: object
        properties:
          spec:
            type: object
            properties:
              done: {type: boolean}
              keep: {type: boolean}
              text: {type: string}
              needs: {type: array, items: {type: string}}
---
apiVersion: writ.dev/v1
kind: ResourceRules
metadata: {name: jobs.acme.example}
spec:
  retention:
    releaseAt: "self.spec.?done.orValue(false) ? timestamp(int(self.metadata.name.substring(1))) : null"
    references: "self.spec.?needs.orValue([])"
    canEvict: "self.spec.?text.orValue('') == 'broken' ? 1 / 0 == 1 : !self.spec.?keep.orValue(false)"
)yaml";

JsonValue parse(const std::string& text) { return std::get<JsonValue>(parse_json(text)); }

bool is_true(const JsonValue& job, std::string_view field) {
  const JsonValue* const found = job.find({"spec", field});
  return found != nullptr && *found == JsonValue(true);
}

/// Jobs, which may be removed once they are done, unless another one needs them or they must be
/// kept.
Definition jobs() {
  if (from_files()) return read_definitions({{"jobs.yaml", kJobs}}).front();
  Definition job;
  job.type = {"acme.example", "v1", "Job", "jobs"};
  job.source = "capacity_test.cc";
  job.schema = Schema(parse(kCapacitySchema));
  ResourceRetention retention;
  retention.release_at = [](const JsonValue& one) -> std::optional<ResourceRetention::Time> {
    if (!is_true(one, "done")) return std::nullopt;
    return ResourceRetention::Time(
        std::chrono::seconds(std::stoi(std::string(one.text_at({"metadata", "name"})).substr(1))));
  };
  retention.can_evict = [](const JsonValue& one, ResourceLookup&) {
    if (one.text_at({"spec", "text"}) == "broken") throw std::runtime_error("it is broken");
    return !is_true(one, "keep");
  };
  job.retention = retention;
  job.references = [](const JsonValue& one) {
    std::vector<std::string> uids;
    for (const JsonValue* const uid : values_at(one, "/spec/needs")) uids.push_back(*uid->string());
    return uids;
  };
  complete(&job);
  return job;
}

ResourceLimits at_most(std::int64_t objects, std::int64_t bytes = kNoLimit) {
  ResourceLimits limits;
  limits.kinds["Job.acme.example"] = {objects, bytes};
  return limits;
}

/// A store with room for four jobs.
struct Jobs {
  explicit Jobs(ResourceLimits limits = at_most(4))
      : process(database, {jobs()}, false, {jobs()}, std::move(limits)) {}

  ResourceOperation operation(Verb verb, const std::string& name, const std::string& spec = "{}") {
    const auto definitions = process.service.definitions();
    ResourceOperation one{verb, {}, &definitions->all().front(), "v1", name, "", "", {}};
    if (verb != Verb::kDelete) one.body = parse(R"({"spec":)" + spec + "}");
    return one;
  }
  /// The cause of the refusal, "" for none.
  std::string write(std::vector<ResourceOperation> operations) {
    return write(process, std::move(operations));
  }
  static std::string write(ResourceProcess& by, std::vector<ResourceOperation> operations) {
    const auto definitions = by.service.definitions();
    for (ResourceOperation& operation : operations) operation.type = &definitions->all().front();
    try {
      by.service.write(by.context(), std::move(operations), false);
      return "";
    } catch (const ResourceError& e) {
      return e.causes.front().reason;
    }
  }
  std::string create(const std::string& name, const std::string& spec = "{}") {
    return write({operation(Verb::kCreate, name, spec)});
  }
  std::string names() {
    std::string all;
    process.service.list(
        process.context(), {jobs().type}, [](Position) {},
        [&](std::string_view text, Position) {
          all += std::string(parse(std::string(text)).text_at({"metadata", "name"})) + " ";
          return true;
        });
    return all;
  }
  std::string text(const std::string& name) {
    return process.service.get(process.context(), {jobs().type, "v1", name}).text;
  }
  std::string uid(const std::string& name) {
    return std::string(parse(text(name)).text_at({"metadata", "uid"}));
  }
  /// Creates one that two finalizers hold.
  void create_held(const std::string& name, const std::string& spec) {
    ResourceOperation create = operation(Verb::kCreate, name, spec);
    create.body["metadata"] = parse(R"({"finalizers":["a.b/one","a.b/two"]})");
    BOOST_REQUIRE(write({std::move(create)}) == "");
  }
  ResourceOperation without_finalizer(const std::string& name) {
    ResourceOperation patch = operation(Verb::kJsonPatch, name);
    patch.body = parse(R"([{"op":"remove","path":"/metadata/finalizers/0"}])");
    return patch;
  }
  std::vector<EventMetadata> events_after(Position position) {
    return process.pool.read(process.context().deadline, [&](Connection& one) {
      std::vector<EventMetadata> events;
      for (Position at{position.value + 1}; at <= read_head(one).position; ++at.value)
        events.push_back(read_event(one, at));
      return events;
    });
  }
  Position head() {
    return process.pool.read(process.context().deadline,
                             [](Connection& one) { return read_head(one).position; });
  }

  TestDatabase database;
  ResourceProcess process;
};

const std::string kDone = R"({"done":true})";
const std::string kNoRoom = "ResourceQuotaExceeded";

}  // namespace

BOOST_AUTO_TEST_SUITE(a_limit)

BOOST_AUTO_TEST_CASE(is_reached_exactly_and_not_passed) {
  Jobs jobs;
  for (const char* name : {"j1", "j2", "j3", "j4"}) BOOST_TEST(jobs.create(name) == "");
  const Position before = jobs.head();
  BOOST_TEST(jobs.create("j5") == kNoRoom);
  BOOST_TEST(jobs.head().value == before.value);
  // By its net effect.
  BOOST_TEST(
      jobs.write({jobs.operation(Verb::kCreate, "j5"), jobs.operation(Verb::kDelete, "j1")}) == "");
  BOOST_TEST(jobs.names() == "j2 j3 j4 j5 ");
  BOOST_TEST(jobs.process.finding() == "");
}

BOOST_AUTO_TEST_CASE(leaves_the_last_place_to_one_of_many) {
  Jobs jobs(at_most(20));
  std::atomic<int> made = 0;
  in_parallel(6, [&](int number) {
    for (int i = 0; i < 10; ++i)
      if (jobs.create("j" + std::to_string(100 + number * 10 + i)) == "") ++made;
  });
  BOOST_TEST(made == 20);
}

BOOST_AUTO_TEST_CASE(of_bytes_refuses_growth_alone) {
  Jobs jobs(at_most(kNoLimit, 900));
  const std::string text = R"({"text":")" + std::string(300, 'x') + R"("})";
  BOOST_TEST(jobs.create("j1", text) == "");
  BOOST_TEST(jobs.create("j2", text) == kNoRoom);
  BOOST_TEST(jobs.create("j2") == "");
  BOOST_TEST(jobs.write({jobs.operation(Verb::kMergePatch, "j2", text)}) == kNoRoom);
  // With less than is used.
  ResourceProcess smaller(jobs.database, {writ::test::jobs()}, false, {}, at_most(1, 10));
  const auto write = [&](ResourceOperation operation) {
    return Jobs::write(smaller, {std::move(operation)});
  };
  BOOST_TEST(write(jobs.operation(Verb::kMergePatch, "j2", R"({"done":true})")) == kNoRoom);
  BOOST_TEST(write(jobs.operation(Verb::kMergePatch, "j1", R"({"text":null})")) == "");
  BOOST_TEST(write(jobs.operation(Verb::kDelete, "j2")) == "");
  BOOST_TEST(jobs.names() == "j1 ");
}

BOOST_AUTO_TEST_CASE(that_is_lowered_holds_up_no_deletion) {
  const std::string text = R"({"text":")" + std::string(5000, 'x') + R"("})";
  ResourceLimits one_object, all;
  one_object.object_bytes = 1024;
  all.bytes = 10;
  for (const ResourceLimits& limits : {one_object, all, at_most(0, 10)}) {
    Jobs jobs(at_most(kNoLimit));
    for (const char* name : {"j1", "j2"}) jobs.create_held(name, text);
    // Its defaults make everything that is written larger.
    Definition larger = writ::test::jobs();
    JsonValue& schema = larger.declaration["schema"];
    schema["properties"]["spec"]["properties"]["keep"]["default"] = true;
    larger.schema = Schema(schema);
    ResourceProcess lower(jobs.database, {larger}, true, {}, limits);
    const auto write = [&](std::vector<ResourceOperation> operations) {
      return Jobs::write(lower, std::move(operations));
    };
    BOOST_TEST(write({jobs.operation(Verb::kMergePatch, "j1", R"({"done":true})")}) != "");
    BOOST_TEST(write({jobs.operation(Verb::kDelete, "j1")}) == "");
    BOOST_TEST(write({jobs.without_finalizer("j1")}) == "");
    BOOST_TEST(write({jobs.operation(Verb::kMergePatch, "j1", R"({"text":"short"})")}) == "");
    BOOST_TEST(write({jobs.without_finalizer("j1")}) == "");
    BOOST_TEST(write({jobs.operation(Verb::kDelete, "j2"), jobs.without_finalizer("j2")}) == "");
    BOOST_TEST(write({jobs.without_finalizer("j2")}) == "");
    BOOST_TEST(jobs.names() == "");
  }
}

BOOST_AUTO_TEST_CASE(of_one_object_leaves_room_for_its_own_deletion) {
  constexpr std::size_t kMost = 1 << 20;
  Jobs jobs;
  const auto text_of = [](std::size_t size) {
    return R"({"text":")" + std::string(size, 'x') + R"("})";
  };
  jobs.create_held("j1", text_of(1));
  const std::size_t fits = kMost - jobs.text("j1").size() + 1;
  const auto patch = [&](std::size_t size) {
    return jobs.write({jobs.operation(Verb::kMergePatch, "j1", text_of(size))});
  };
  BOOST_TEST(patch(fits + 1) == "ResourceTooLarge");
  BOOST_TEST(patch(fits) == "");
  BOOST_TEST(jobs.text("j1").size() == kMost);
  BOOST_TEST(jobs.write({jobs.operation(Verb::kDelete, "j1")}) == "");
  BOOST_TEST(jobs.text("j1").size() > kMost);
  BOOST_TEST(jobs.write({jobs.without_finalizer("j1")}) == "");
  BOOST_TEST(jobs.text("j1").size() > kMost);
  BOOST_TEST(patch(fits + 1) == "ResourceTooLarge");
  BOOST_TEST(patch(fits - 1) == "");
  BOOST_TEST(jobs.write({jobs.without_finalizer("j1")}) == "");
  BOOST_TEST(jobs.names() == "");
}

BOOST_AUTO_TEST_SUITE_END()

BOOST_AUTO_TEST_SUITE(an_eviction)

BOOST_AUTO_TEST_CASE(makes_room_in_the_same_write_for_those_released_first) {
  Jobs jobs;
  jobs.create("j3", kDone);
  jobs.create("j2", kDone);
  jobs.create("j1");
  jobs.create("j4", kDone);
  const Position before = jobs.head();
  BOOST_TEST(jobs.create("j5") == "");
  BOOST_TEST(jobs.names() == "j1 j3 j4 j5 ");
  const std::vector<EventMetadata> events = jobs.events_after(before);
  BOOST_REQUIRE(events.size() == 2u);
  BOOST_TEST(events[1].type == "resource.evicted");
  BOOST_TEST(events[0].command_id == events[1].command_id);
  const RecordedEvent evicted =
      jobs.process.pool.read(jobs.process.context().deadline,
                             [&](Connection& one) { return read_event(one, events[1].position); });
  BOOST_TEST(evicted.envelope.find("\"jobs.v1.acme.example/v1/j5\"") != std::string::npos);
  BOOST_TEST(jobs.process.finding() == "");
}

BOOST_AUTO_TEST_CASE(takes_nothing_that_is_needed) {
  struct Row {
    const char* name;
    std::string spec;  ///< Of j1, which is done.
  };
  for (const Row& row :
       {Row{"not done", "{}"}, Row{"kept by a rule", R"({"done":true,"keep":true})"}}) {
    Jobs jobs(at_most(1));
    jobs.create("j1", row.spec);
    BOOST_TEST(jobs.create("j2") == kNoRoom, row.name);
    BOOST_TEST(jobs.names() == "j1 ", row.name);
  }
  Jobs circle(at_most(2));
  circle.create("j1", kDone);
  circle.create("j2", R"({"done":true,"needs":[")" + circle.uid("j1") + R"("]})");
  circle.write(
      {circle.operation(Verb::kMergePatch, "j1", R"({"needs":[")" + circle.uid("j2") + R"("]})")});
  BOOST_TEST(circle.create("j3") == kNoRoom);
  circle.write({circle.operation(Verb::kMergePatch, "j1", R"({"needs":null})")});
  // j1 refers to nothing, but j2 still needs it.
  BOOST_TEST(circle.create("j3") == "");
  BOOST_TEST(circle.names() == "j1 j3 ");
  // Objects that the write itself refers to.
  BOOST_TEST(circle.create("j4", R"({"needs":[")" + circle.uid("j1") + R"("]})") == kNoRoom);
}

BOOST_AUTO_TEST_CASE(takes_nothing_that_the_rules_of_the_write_read_and_says_so) {
  const std::string rules =
      R"(  rules: [{rule: "resources.list('acme.example/v1', 'Job', '', '').size() < 9"}])";
  const TestDatabase database;
  ResourceProcess process(database, read_definitions({{"jobs.yaml", kJobs + rules}}), false, {},
                          at_most(2));
  const auto create = [&](const std::string& name) {
    const auto definitions = process.service.definitions();
    ResourceOperation one{Verb::kCreate, {}, &definitions->all().front(), "v1", name, "", "", {}};
    one.body = parse(R"({"spec":{"done":true}})");
    process.service.write(process.context(), {one}, false);
  };
  create("j1"), create("j2");
  BOOST_CHECK_EXCEPTION(create("j3"), ResourceError, [](const ResourceError& e) {
    return std::string(e.what()).find("2 released ones must stay") != std::string::npos;
  });
}

// Nobody knows any more when their objects may be removed.
BOOST_AUTO_TEST_CASE(takes_nothing_of_types_that_are_declared_no_more_but_they_count) {
  Jobs jobs(at_most(kNoLimit));
  jobs.create("j1", R"({"done":true,"text":")" + std::string(1000, 'x') + R"("})");
  ResourceLimits limits;
  limits.bytes = 1200;
  ResourceProcess other(jobs.database, notes("{}"), false, {}, limits);
  BOOST_CHECK_THROW(other.write({{"a", "red", ""}}), ResourceError);
  BOOST_TEST(jobs.names() == "j1 ");
}

BOOST_AUTO_TEST_CASE(ends_a_list_that_is_to_show_no_change) {
  Jobs jobs(at_most(kNoLimit));
  jobs.create("j1", R"({"done":true,"text":")" + std::string(1000, 'x') + R"("})");
  jobs.create("j2");
  jobs.create("j3");
  ResourceQuery query{writ::test::jobs().type};
  query.limit = 1;
  query.pages = ListPages::kConsistent;
  const auto next_page = [&] {
    return jobs.process.service.list(
        jobs.process.context(), query, [](Position) {},
        [](std::string_view, Position) { return true; });
  };
  query.cursor = next_page();
  BOOST_TEST(next_page() != "");
  // An object of another type needs the room.
  ResourceLimits limits;
  limits.bytes = 1500;
  ResourceProcess other(jobs.database, {notes("{}").front(), writ::test::jobs()}, false, {},
                        limits);
  other.write({{"n", "", ""}});
  BOOST_TEST(jobs.names() == "j2 j3 ");
  BOOST_CHECK_EXCEPTION(next_page(), ResourceError,
                        [](const ResourceError& e) { return e.status == 410; });
}

BOOST_AUTO_TEST_CASE(that_is_not_enough_or_fails_changes_nothing) {
  Jobs jobs(at_most(2));
  jobs.create("j1", kDone);
  jobs.create("j2");
  const Position before = jobs.head();
  BOOST_TEST(jobs.write({jobs.operation(Verb::kCreate, "j3"),
                         jobs.operation(Verb::kCreate, "j4")}) == kNoRoom);
  BOOST_TEST(jobs.head().value == before.value);
  jobs.write({jobs.operation(Verb::kMergePatch, "j1", R"({"text":"broken"})")});
  BOOST_TEST(jobs.create("j3") == "RetentionFailed");
  BOOST_TEST(jobs.names() == "j1 j2 ");
}

BOOST_AUTO_TEST_SUITE_END()

}  // namespace writ::test
