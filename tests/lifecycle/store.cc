#include "tests/lifecycle/store.h"

#include <boost/test/unit_test.hpp>
#include <fstream>

#include "tests/acceptance/support/log_checks.h"
#include "tests/support/wait.h"

namespace writ::test {
namespace {

constexpr char kApiVersion[] = "acme.example/v1";
constexpr char kTypeTemplate[] = R"yaml(
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: PLURAL.acme.example}
spec:
  group: acme.example
  scope: Namespaced
  names: {plural: PLURAL, kind: KIND}
  versions:
  - name: v1
    served: true
    storage: true
    subresources:
      status: {}
      scale: {specReplicasPath: .spec.replicas, statusReplicasPath: .status.replicas}
    selectableFields: [{jsonPath: .spec.text}]
    schema:
      openAPIV3Schema:
        type: object
        properties:
          spec:
            type: object
            properties:
              text: {type: string}
              replicas: {type: integer}
              onlyBy: {type: string}
              notBy: {type: string}
              frozen: {type: boolean}
              released: {type: integer}
              keep: {type: boolean}
              needs: {type: array, items: {type: string}}
              spare: {type: integer}
          status:
            type: object
            properties:
              text: {type: string}
              phase: {type: string}
              replicas: {type: integer}
              conditions: {x-kubernetes-preserve-unknown-fields: true}
---
apiVersion: writ.dev/v1
kind: ResourceRules
metadata: {name: PLURAL.acme.example}
spec:
  rules:
  - {on: [delete], rule: "!has(self.spec.onlyBy) || self.spec.onlyBy == request.actor"}
  - {on: [delete], rule: "!has(self.spec.notBy) || self.spec.notBy != request.actor"}
  - {on: [update], rule: "!has(self.spec.frozen)"}
  conditions: true
  printer: {summarize: self.spec.text, describe: self.spec.text}
  retention:
    releaseAt: "has(self.spec.released) ? timestamp(self.spec.released) : null"
    references: "self.spec.?needs.orValue([])"
    canEvict: "!has(self.spec.keep)"
    )yaml";

Json creation_of(const Item& item) {
  return Json::object({{"op", "create"},
                       {"apiVersion", kApiVersion},
                       {"kind", item.kind},
                       {"namespace", item.name_space},
                       {"object", item.object()}});
}

}  // namespace

Json Item::object() const {
  Json metadata = Json::object({{"name", name}, {"ownerReferences", Json::array()}});
  for (const std::string& owner : owners)
    metadata["ownerReferences"].elements().push_back(
        Json::object({{"apiVersion", kApiVersion}, {"kind", "Job"}, {"name", owner}}));
  if (!finalizer.empty()) metadata["finalizers"] = Json::array({finalizer});
  return Json::object({{"metadata", metadata}, {"spec", Json::parse(spec)}});
}

Store::Store(const std::string& limits, const std::string& retention) {
  std::filesystem::create_directory(directory.path() / "types");
  for (const auto& [kind, plural] : {std::pair("Job", "jobs"), std::pair("Report", "reports")})
    std::ofstream(directory.path() / "types" / (std::string(plural) + ".yaml"))
        << replaced(replaced(kTypeTemplate, "KIND", kind), "PLURAL", plural) << retention << "\n";
  restart(limits);
}

std::vector<std::string> Store::arguments() const {
  std::vector<std::string> all = tokens.with(on(database));
  all.insert(all.end(), {"--definitions", directory.path() / "types", "--limits",
                         directory.path() / "limits.yaml"});
  return all;
}

void Store::restart(const std::string& limits) {
  if (server) server->kill_hard();
  std::ofstream(directory.path() / "limits.yaml") << limits << "\n";
  server = std::make_unique<WritProcess>(arguments());
}

std::string Store::jobs(const std::string& name_space) {
  return "/apis/acme.example/v1/namespaces/" + name_space + "/jobs";
}

HttpAnswer Store::call(const std::string& method, const std::string& path, const std::string& body,
                       const std::string& caller, const HttpFields& headers) {
  ResourceClient client(server->port());
  client.http.always(tokens.as(caller));
  return client.call(method, path, body, headers);
}

HttpAnswer Store::finalize(const std::string& name) {
  return call("PATCH", job(name), R"([{"op":"remove","path":"/metadata/finalizers/0"}])");
}

HttpAnswer Store::commit(std::vector<Json> operations, const std::string& query) {
  return call("POST", "/apis/commit" + query,
              Json::object({{"operations", Json::array(std::move(operations))}}).dump());
}

Json Store::operation(const std::string& op, const std::string& name) {
  const HttpAnswer current = get(job(name));
  return Json::object({{"op", op},
                       {"apiVersion", kApiVersion},
                       {"kind", "Job"},
                       {"namespace", "a"},
                       {"name", name},
                       {"uid", uid_of(current)},
                       {"resourceVersion", version_of(current)}});
}

HttpAnswer Store::try_create(const Item& item) { return commit({creation_of(item)}); }

void Store::create(const std::vector<Item>& items) {
  for (std::size_t next = 0; next < items.size();) {
    std::vector<Json> operations;
    for (std::size_t bytes = 0;
         next < items.size() && operations.size() < 100 && bytes < 900'000;) {
      bytes += items[next].spec.size();
      operations.push_back(creation_of(items[next++]));
    }
    const HttpAnswer response = commit(std::move(operations));
    BOOST_REQUIRE_MESSAGE(response.status == 200, response.body.substr(0, 500));
  }
}

void Store::create(int count, const Item& like) {
  std::vector<Item> items(static_cast<std::size_t>(count), like);
  for (std::size_t i = 0; i < items.size(); ++i) items[i].name += std::to_string(i);
  create(items);
}

std::string Store::names(const std::string& path) {
  const HttpAnswer response = get(path);
  if (response.status != 200) return error_text(response);
  std::string all;
  const Json list = response.json();
  for (const Json& item : list.at("items").elements()) {
    all += (all.empty() ? "" : " ") + text_at(item, {"metadata", "name"});
    if (!text_at(item, {"metadata", "deletionTimestamp"}).empty()) all += "*";
  }
  return all;
}

std::string Store::sql(const std::string& query) const { return query_one(database.app(), query); }

int Store::count(const std::string& condition) const {
  return std::stoi(sql("SELECT count(*) FROM resources WHERE uid IS NOT NULL AND " + condition));
}

int Store::await_count(int wanted, const std::string& condition) const {
  wait_until([&] {
    std::this_thread::sleep_for(std::chrono::milliseconds(100));
    return count(condition) == wanted;
  });
  return count(condition);
}

// The worker runs at the start, and ends by removing the controller data of objects that are gone.
void Store::settle() {
  server->kill_hard();
  query(database.app(),
        "INSERT INTO resource_control (uid, controller, key, data, version)"
        " SELECT gen_random_uuid(), 'c', key, '1', 1 FROM resources LIMIT 1");
  server = std::make_unique<WritProcess>(arguments());
  BOOST_REQUIRE_MESSAGE(await_count(0, "EXISTS (SELECT FROM resource_control)") == 0,
                        server->news());
}

std::string Store::verify() const {
  const WritRun run = run_writ({"verify", "--database-url", database.app()});
  return run.status == 0 ? "" : "failed: " + run.out + run.err;
}

std::string spec_of_size(std::size_t bytes, const std::string& more) {
  return "{" + more + (more.empty() ? "" : ",") + R"("text":")" + std::string(bytes, 'x') + "\"}";
}

std::string spec_with_entries(int count, const std::string& more) {
  std::string uids;
  for (int i = 0; i < count; ++i) uids += (i == 0 ? "\"" : ",\"") + std::to_string(i) + "\"";
  return "{" + more + (more.empty() ? "" : ",") + R"("needs":[)" + uids + "]}";
}

bool contains(const std::string& text, const std::string& part) {
  return text.find(part) != std::string::npos;
}

}  // namespace writ::test
