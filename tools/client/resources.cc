#include "tools/client/resources.h"

#include <algorithm>
#include <chrono>
#include <ctime>
#include <random>
#include <thread>

#include "schema/text/hex.h"

namespace writ::client {
namespace {

constexpr int kResourceAttempts = 10;
constexpr int kPauseSteps = 20;  // of a millisecond, more with each try
constexpr int kFirstError = 400;

/// Percent-encodes a path segment or a query value.
std::string url_escaped(std::string_view text) {
  std::string out;
  for (const char& c : text) {
    const bool plain = (c >= 'a' && c <= 'z') || (c >= '0' && c <= ':') || c == '-' || c == '.';
    out += plain ? std::string(1, c) : "%" + hex(std::string_view(&c, 1));
  }
  return out;
}

/// "" for an empty value.
std::string query_parameter(const std::string& name, const std::string& value) {
  return value.empty() ? "" : "&" + name + "=" + url_escaped(value);
}

std::string path_of(const ResourceType& type, const std::string& name_space) {
  const std::string path = "/apis/" + type.api_version() + "/";
  return path + (name_space.empty() ? "" : "namespaces/" + url_escaped(name_space) + "/") +
         type.plural;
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

std::string selection_query(const Selection& selection) {
  return query_parameter("labelSelector", selection.labels) +
         query_parameter("fieldSelector", selection.fields) +
         (selection.below ? "&below=true" : "");
}

std::string control_path(const JsonValue& object, const std::string& controller) {
  return "/apis/control/" + url_escaped(object.text_at({"metadata", "uid"})) + "/" +
         url_escaped(controller);
}

std::int64_t integer_field(const JsonValue& object, const char* name) {
  const JsonValue* const field = object.find({name});
  if (field == nullptr || field->integer() == nullptr)
    throw Unreachable(std::string("the server sent no ") + name);
  return *field->integer();
}

ControlState control_state(JsonValue response) {
  return {integer_field(response, "version"), std::move(response["data"])};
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
  return send("GET",
              path_of(type, name_space) + "/" + url_escaped(name) +
                  (at.empty() ? "" : "?at=" + url_escaped(at)),
              "");
}

std::vector<JsonValue> Resources::list(const ResourceType& type, const std::string& name_space) {
  return items_of(send("GET", path_of(type, name_space), ""));
}

Page Resources::page(const ResourceType& type, const Selection& selection,
                     const PageOptions& options) {
  std::string query = "?limit=" + std::to_string(options.limit) + selection_query(selection) +
                      query_parameter("index", options.index) +
                      query_parameter("consistency", options.consistency) +
                      query_parameter("at", options.at) +
                      query_parameter("continue", options.cursor);
  if (!options.index.empty() || !options.value.empty())
    query += "&value=" + url_escaped(options.value);
  if (options.descending) query += "&descending=true";
  JsonValue response = send("GET", path_of(type, selection.name_space) + query, "");
  Page result;
  result.cursor = response.text_at({"metadata", "continue"});
  result.resource_version = response.text_at({"metadata", "resourceVersion"});
  result.items = items_of(std::move(response));
  return result;
}

void Resources::watch(const ResourceType& type, const Selection& selection,
                      const std::string& resource_version,
                      const std::function<bool(const WatchEvent&)>& take) {
  const std::string path = path_of(type, selection.name_space) +
                           "?watch=true&allowWatchBookmarks=true" + selection_query(selection) +
                           query_parameter("resourceVersion", resource_version);
  const Api::Answer answer = api_->get_lines(path, [&](const std::string& line) {
    JsonValue value = read(line);
    const WatchEvent event{std::string(value.text_at({"type"})), std::move(value["object"])};
    if (event.type == "ERROR")
      throw ResourceRefused(static_cast<int>(integer_field(event.object, "code")), event.object);
    return take(event);
  });
  if (answer.status != 200) throw ResourceRefused(answer.status, read(answer.body));
}

std::string Resources::print(const JsonValue& object, bool one_line) {
  Api::Answer answer = api_->send_json(
      "POST", one_line ? "/apis/print?form=summarize" : "/apis/print", json_text(object));
  if (answer.status >= kFirstError) throw ResourceRefused(answer.status, read(answer.body));
  return std::move(answer.body);
}

ControlState Resources::control(const JsonValue& object, const std::string& controller) {
  try {
    return control_state(send("GET", control_path(object, controller), ""));
  } catch (const ResourceRefused& e) {
    if (e.status != 404) throw;
    return {};
  }
}

ControlState Resources::set_control(const JsonValue& object, const std::string& controller,
                                    const ControlState& state) {
  JsonValue body;
  body["version"] = state.version;
  body["data"] = state.data;
  return control_state(send("PUT", control_path(object, controller), json_text(body)));
}

void Resources::remove_control(const JsonValue& object, const std::string& controller) {
  send("DELETE", control_path(object, controller), "");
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
