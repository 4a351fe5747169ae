#include "tools/client/resources.h"

#include <algorithm>
#include <chrono>
#include <ctime>
#include <random>
#include <thread>

namespace writ::client {
namespace {

constexpr int kResourceAttempts = 10;
constexpr int kPauseSteps = 20;  // of a millisecond, more with each try
constexpr int kFirstError = 400;

std::string path_of(const ResourceType& type, const std::string& name_space) {
  const std::string path = "/apis/" + type.api_version() + "/";
  return path + (name_space.empty() ? "" : "namespaces/" + name_space + "/") + type.plural;
}

JsonValue read(const std::string& body) {
  auto read = parse_json(body);
  if (auto* value = std::get_if<JsonValue>(&read)) return std::move(*value);
  throw Unreachable("what the server sent cannot be read: " + std::get<JsonFault>(read).message);
}

const JsonValue* first_cause(const JsonValue& answer) {
  const JsonValue* const causes = answer.find({"details", "causes"});
  if (causes == nullptr || causes->array() == nullptr || causes->array()->empty()) return nullptr;
  return &causes->array()->front();
}

std::vector<JsonValue> items_of(JsonValue answer) {
  if (answer.find({"items"}) == nullptr || answer["items"].array() == nullptr)
    throw Unreachable("the server sent no list");
  return std::move(*answer["items"].array());
}

}  // namespace

ResourceRefused::ResourceRefused(int http_status, const JsonValue& answer)
    : std::runtime_error(std::string(answer.text_at({"message"}))),
      status(http_status),
      reason(answer.text_at({"reason"})) {
  if (const JsonValue* const first = first_cause(answer)) {
    cause = first->text_at({"reason"});
    path = first->text_at({"field"});
  }
}

JsonValue Resources::send(const std::string& method, const std::string& path,
                          const std::string& body) {
  const Api::Answer answer = api_->send_json(method, path, body);
  JsonValue value = read(answer.body);
  if (answer.status >= kFirstError) throw ResourceRefused(answer.status, value);
  return value;
}

JsonValue Resources::get(const ResourceType& type, const std::string& name_space,
                         const std::string& name, const std::string& at) {
  return send("GET", path_of(type, name_space) + "/" + name + (at.empty() ? "" : "?at=" + at), "");
}

std::vector<JsonValue> Resources::list(const ResourceType& type, const std::string& name_space) {
  return items_of(send("GET", path_of(type, name_space), ""));
}

JsonValue Resources::operation(const char* op, const JsonValue& object, JsonValue patch) {
  JsonValue operation;
  operation["op"] = op;
  for (const char* field : {"apiVersion", "kind"}) operation[field] = object.text_at({field});
  for (const char* field : {"namespace", "name", "uid", "resourceVersion"})
    if (const JsonValue* const value = object.find({"metadata", field})) operation[field] = *value;
  const std::string_view name = op;
  if (name == "create" || name == "replace") operation["object"] = object;
  if (name.starts_with("patch")) {
    operation["patch"] = std::move(patch);
    // A patch is applied to the newest version.
    operation.object()->erase("resourceVersion");
  }
  return operation;
}

std::vector<JsonValue> Resources::commit(std::vector<JsonValue> operations) {
  JsonValue body;
  body["operations"] = std::move(operations);
  return items_of(send("POST", "/apis/commit", json_text(body)));
}

JsonValue Resources::change(JsonValue operation) {
  std::vector<JsonValue> operations;
  operations.push_back(std::move(operation));
  return commit(std::move(operations)).at(0);
}

JsonValue Resources::create(const JsonValue& object) { return change(operation("create", object)); }

JsonValue Resources::replace(const JsonValue& object) {
  return change(operation("replace", object));
}

JsonValue Resources::patch(const JsonValue& object, JsonValue patch) {
  return change(operation("patch", object, std::move(patch)));
}

JsonValue Resources::patch_status(const JsonValue& object, JsonValue patch) {
  return change(operation("patchStatus", object, std::move(patch)));
}

JsonValue Resources::patch_metadata(const JsonValue& object, JsonValue patch) {
  return change(operation("patchMetadata", object, std::move(patch)));
}

void Resources::remove(const JsonValue& object) { change(operation("delete", object)); }

namespace {

/// Repeats until there is no conflict, or there were too many.
template <typename Try>
JsonValue until_no_conflict(const Try& change) {
  std::random_device random;
  for (int tried = 1;; ++tried) {
    try {
      return change();
    } catch (const ResourceRefused& e) {
      if (!e.is_conflict() || tried == kResourceAttempts) throw;
      // A random pause, so that writers with the same conflict do not collide again.
      std::this_thread::sleep_for(std::chrono::milliseconds(random() % (kPauseSteps * tried)));
    }
  }
}

std::string time_now() {
  const std::time_t now = std::time(nullptr);
  std::tm parts{};
  gmtime_r(&now, &parts);
  char text[sizeof("2026-12-31T23:59:59Z")];
  std::strftime(text, sizeof(text), "%Y-%m-%dT%H:%M:%SZ", &parts);
  return text;
}

/// All conditions of an object, including this one.
JsonValue::Array with_condition(const JsonValue& object, const Condition& condition) {
  JsonValue::Array all;
  if (const JsonValue* const found = object.find({"status", "conditions"}))
    if (found->array() != nullptr) all = *found->array();
  auto place = std::find_if(all.begin(), all.end(), [&](const JsonValue& one) {
    return one.text_at({"type"}) == condition.type;
  });
  if (place == all.end()) place = all.insert(all.end(), JsonValue::Object());
  JsonValue& one = *place;
  if (one.text_at({"status"}) != condition.status) one["lastTransitionTime"] = time_now();
  one["type"] = condition.type;
  one["status"] = condition.status;
  one["reason"] = condition.reason;
  one["message"] = condition.message;
  if (const JsonValue* const generation = object.find({"metadata", "generation"}))
    one["observedGeneration"] = *generation;
  return all;
}

}  // namespace

JsonValue set_condition(Resources& resources, const ResourceType& type,
                        const std::string& name_space, const std::string& name,
                        const Condition& condition) {
  return until_no_conflict([&] {
    const JsonValue object = resources.get(type, name_space, name);
    JsonValue patch;
    patch["metadata"]["resourceVersion"] = object.text_at({"metadata", "resourceVersion"});
    patch["status"]["conditions"] = with_condition(object, condition);
    return resources.patch_status(object, std::move(patch));
  });
}

JsonValue retry_on_conflict(Resources& resources, const ResourceType& type,
                            const std::string& name_space, const std::string& name,
                            const std::function<JsonValue(JsonValue)>& change) {
  return until_no_conflict([&] {
    JsonValue object = resources.get(type, name_space, name);
    JsonValue changed = change(object);
    return changed.is_null() ? object : resources.replace(changed);
  });
}

}  // namespace writ::client
