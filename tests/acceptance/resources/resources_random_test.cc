#include <atomic>
#include <boost/test/unit_test.hpp>
#include <fstream>
#include <future>
#include <random>

#include "tests/acceptance/resources/task_history.h"
#include "tests/acceptance/support/in_parallel.h"
#include "tests/acceptance/support/log_checks.h"
#include "tests/acceptance/support/random_settings.h"
#include "tests/support/postgres_proxy.h"
#include "tests/support/wait.h"

namespace writ::test {
namespace {

using Kind = TaskStep::Kind;

constexpr int kClients = 4;
const std::vector<std::string> kNamespaces = {"a", "a:b", "ab"};
const std::vector<std::string> kNames = {"x", "y"};
const std::vector<Kind> kKinds = {
    Kind::kCreate,    Kind::kCreate,      Kind::kCreate,      Kind::kReplace, Kind::kPatch,
    Kind::kJsonPatch, Kind::kJsonPatch,   Kind::kPutStatus,   Kind::kMark,    Kind::kDelete,
    Kind::kRelease,   Kind::kPatchStatus, Kind::kPatchStatus,
};

/// Makes requests from earlier answers about the tasks, which may be outdated.
class RandomClient {
 public:
  RandomClient(std::uint64_t seed, std::string name) : random_(seed), name_(std::move(name)) {}

  TaskRequest next() {
    TaskRequest request;
    request.key = name_ + "-" + std::to_string(++count_);
    const int what = random_.number(100);
    if (what < 5) {
      request.read = kApi + "tasks";
    } else if (what < 20) {
      request.read = task_path(random_.pick(kNamespaces), random_.pick(kNames));
    } else {
      const int steps = what < 45 ? 2 + random_.number(2) : 1;
      for (int i = 0; i < steps; ++i) request.steps.push_back(step(request.steps, steps > 1));
      request.dry_run = random_.chance(10);
    }
    return request;
  }

  void learn(const TaskRequest& request) {
    if (request.answer.status / 100 != 2 || request.dry_run) return;
    const Json body = request.answer.json();
    const Json* const items = body.find("items");
    const std::vector<Json> objects = items == nullptr ? std::vector{body} : items->elements();
    for (const Json& object : objects)
      if (const std::string uid = text_at(object, {"metadata", "uid"}); !uid.empty())
        known_[text_at(object, {"metadata", "namespace"}) + "/" +
               text_at(object, {"metadata", "name"})] = {
            uid, text_at(object, {"metadata", "resourceVersion"})};
  }

 private:
  TaskStep step(const std::vector<TaskStep>& before, bool in_commit) {
    TaskStep step{random_.pick(kKinds), random_.pick(kNamespaces), random_.pick(kNames), "", "",
                  random_.number(3),    random_.number(3)};
    const bool is_new = std::any_of(before.begin(), before.end(), [&](const TaskStep& other) {
      return other.kind == Kind::kCreate && other.place() == step.place();
    });
    if (step.kind == Kind::kPutStatus || step.kind == Kind::kPatchStatus) ++step.number;
    const auto known = known_.find(step.place());
    if (in_commit && !is_new && known == known_.end()) step.kind = Kind::kCreate;
    if (step.kind == Kind::kCreate && random_.chance(40)) step.owner = random_.pick(kNames);
    if (step.kind == Kind::kCreate || is_new) return step;
    if (step.kind == Kind::kJsonPatch && !in_commit) return step;  // it has a condition of its own
    const auto [uid, version] =
        known == known_.end() ? std::pair<std::string, std::string>("", "1") : known->second;
    if (in_commit || random_.chance(50)) step.uid = uid;
    const bool needs_version = step.kind == Kind::kReplace || step.kind == Kind::kPutStatus ||
                               (in_commit && step.kind == Kind::kDelete);
    if (needs_version || random_.chance(20)) step.version = version;
    return step;
  }

  RandomSettings random_;
  const std::string name_;
  int count_ = 0;
  std::map<std::string, std::pair<std::string, std::string>> known_;  // uid and version
};

struct Load {
  const std::uint64_t seed = seed_from_environment().value_or(std::random_device()());
  const TemporaryDirectory directory;
  const TestDatabase database;
  std::unique_ptr<WritProcess> writ = start();
  std::vector<TaskRequest> requests;
  std::atomic<long> ticks = 0, answers = 0;

  Load() { BOOST_TEST_MESSAGE("WRIT_SEED=" << seed); }

  /// `host`: a proxy before the database, "" for none.
  std::unique_ptr<WritProcess> start(const std::string& host = "") const {
    const std::string limits = directory.path() / "limits.yaml";
    std::ofstream(limits) << "kinds: {Task.personal.example: {objects: " << kMostTasks << "}}\n";
    std::vector<std::string> arguments = on(database);
    if (!host.empty())
      arguments[1] = database.conninfo({{"user", "writ_app"}, {"host", host}, {"port", "5432"}});
    arguments.insert(arguments.end(), {"--limits", limits});
    return std::make_unique<WritProcess>(arguments, std::map<std::string, std::string>(),
                                         WRIT_WITH_TASKS);
  }

  /// Runs all clients at once, until each has made this many requests or the service is gone.
  void run(int round, int each) {
    std::mutex mutex;
    in_parallel(kClients, [&](int number) {
      const std::string name = "r" + std::to_string(round) + "-c" + std::to_string(number);
      RandomClient random(seed + static_cast<std::uint64_t>(round * kClients + number), name);
      ResourceClient client(writ->port());
      std::vector<TaskRequest> mine;
      while (static_cast<int>(mine.size()) < each) {
        TaskRequest& request = mine.emplace_back(random.next());
        send(request, client);
        if (request.answer.status == 0) break;
        random.learn(request);
        ++answers;
      }
      const std::lock_guard lock(mutex);
      requests.insert(requests.end(), mine.begin(), mine.end());
    });
  }

  void send(TaskRequest& request, ResourceClient& client) {
    if (!request.retried) request.sent = ++ticks;
    request.send(client);
    request.answered = ++ticks;
  }

  /// Sends requests with unknown outcome again. Returns how many there were.
  int retry() {
    int unknown = 0;
    ResourceClient client(writ->port());
    for (TaskRequest& request : requests) {
      if (request.is_known()) continue;
      ++unknown;
      request.retried = true;
      send(request, client);
      require(request.is_known(), request.text());
    }
    return unknown;
  }

  WritRun command(std::vector<std::string> arguments) const {
    return run_writ(std::move(arguments),
                    {{"WRIT_URL", "http://127.0.0.1:" + std::to_string(writ->port())}});
  }

  /// How many tasks were evicted.
  std::size_t check() {
    const auto [left, evicted] = check_history(requests, database.conninfo());
    ResourceClient client(writ->port());
    const Json before = client.get(kApi + "tasks").json().at("items");
    BOOST_TEST((read_tasks(Json::object({{"items", before}})) == left), before);
    const WritRun verified = command({"verify"});
    BOOST_TEST(verified.status == 0, verified.out << verified.err);
    constexpr char kTotals[] =
        "SELECT objects FROM writ.resource_types WHERE type LIKE 'default/tasks.%'";
    BOOST_TEST(query_one(database.conninfo(), kTotals) == std::to_string(left.size()));
    const WritRun rebuilt = command({"rebuild", "resources"});
    BOOST_TEST(rebuilt.status == 0, rebuilt.err);
    BOOST_TEST(client.get(kApi + "tasks").json().at("items") == before);
    BOOST_TEST(query_one(database.conninfo(), kTotals) == std::to_string(left.size()));
    return evicted;
  }
};

}  // namespace

BOOST_FIXTURE_TEST_SUITE(a_random_history_of_resources, Load)

BOOST_AUTO_TEST_CASE(is_that_of_the_model) {
  run(0, 500);
  int refused = 0;
  for (const TaskRequest& request : requests) {
    BOOST_REQUIRE_MESSAGE(request.is_known(), request.answer.status << request.answer.body);
    refused += request.answer.status >= 400 ? 1 : 0;
  }
  BOOST_TEST_MESSAGE(requests.size() << " requests, " << refused << " refused");
  BOOST_TEST(check() > 0u);
}

BOOST_AUTO_TEST_CASE(goes_on_where_the_service_was_killed) {
  int unknown = 0;
  for (int round = 0; round < 6; ++round) {
    answers = 0;
    auto running = std::async(std::launch::async, [&] { run(round, 1'000'000); });
    const bool busy = wait_until([&] { return answers >= 100 + 37 * round; });
    writ->kill_hard();
    running.get();
    BOOST_REQUIRE(busy);
    writ = start();
    unknown += retry();
  }
  BOOST_TEST_MESSAGE(requests.size() << " requests, " << unknown << " without an answer at first");
  BOOST_TEST(unknown > 0);
  check();
}

BOOST_AUTO_TEST_CASE(goes_on_where_connections_to_the_database_are_lost) {
  using When = PostgresProxy::Cut::When;
  PostgresProxy proxy;
  writ.reset();
  writ = start(proxy.host());
  std::deque<PostgresProxy::Cut> cuts;
  for (int i = 0; i < 12; ++i)
    for (const When when : {When::kBeforeClient, When::kBeforeServer, When::kMeanwhile})
      cuts.push_back({when, "", 20 + i});
  proxy.arm(cuts);
  run(0, 250);
  const int unknown = retry();
  BOOST_TEST_MESSAGE(requests.size() << " requests, " << proxy.cuts() << " cuts, " << unknown
                                     << " without an answer at first");
  BOOST_TEST(proxy.pending() == 0u);
  check();
}

BOOST_AUTO_TEST_SUITE_END()

}  // namespace writ::test
