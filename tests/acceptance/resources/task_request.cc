#include "tests/acceptance/resources/task_request.h"

namespace writ::test {
namespace {

using Kind = TaskStep::Kind;

const char kVersion[] = "personal.example/v1alpha1";

/// How each kind is sent: alone, and in a commit.
struct Way {
  const char *method, *below, *op;
};
constexpr Way kWays[] = {
    {"POST", "", "create"},
    {"PUT", "", "replace"},
    {"PATCH", "", "patch"},
    {"PATCH", "", "patch"},
    {"PUT", "/status", "patchStatus"},
    {"PATCH", "/status", "patchStatus"},
    {"PATCH", "", "patchMetadata"},
    {"PATCH", "", "patch"},
    {"DELETE", "", "delete"},
};

const Way& way_of(const TaskStep& step) { return kWays[static_cast<int>(step.kind)]; }

void add_conditions(const TaskStep& step, Json& to) {
  if (!step.uid.empty()) to["uid"] = step.uid;
  if (!step.version.empty()) to["resourceVersion"] = step.version;
}

/// The object or the patch, without conditions.
Json content_of(const TaskStep& step) {
  const Json number = Json::number(step.number);
  Json task = Json::object(), metadata = Json::object();
  switch (step.kind) {
    case Kind::kCreate:
      metadata["name"] = step.name;
      if (!step.owner.empty())
        metadata["ownerReferences"] = Json::array(
            {Json::object({{"apiVersion", kVersion}, {"kind", "Task"}, {"name", step.owner}})});
      [[fallthrough]];
    case Kind::kReplace:
    case Kind::kPatch:
      task["spec"]["step"] = number;
      break;
    case Kind::kJsonPatch: {
      const auto operation = [](const char* op, const Json& value) {
        return Json::object({{"op", op}, {"path", "/spec/step"}, {"value", value}});
      };
      return Json::array(
          {operation("test", Json::number(step.tested)), operation("replace", number)});
    }
    case Kind::kPutStatus:
    case Kind::kPatchStatus:
      task["status"]["phase"] = number;
      break;
    case Kind::kMark:
      for (const char* const field : {"labels", "annotations"})
        metadata[field]["mark"] = step.number == 0 ? Json() : Json(number.text());
      break;
    case Kind::kRelease:
      metadata["finalizers"] = Json();
      break;
    case Kind::kDelete:
      return task;
  }
  task["metadata"] = metadata;
  return task;
}

Json operation_of(const TaskStep& step) {
  const std::string op = way_of(step).op;
  Json operation = Json::object({{"op", op},
                                 {"apiVersion", kVersion},
                                 {"kind", "Task"},
                                 {"namespace", step.name_space},
                                 {"name", step.name}});
  add_conditions(step, operation);
  if (op != "delete") operation[op.starts_with("patch") ? "patch" : "object"] = content_of(step);
  return operation;
}

}  // namespace

bool TaskRequest::is_known() const {
  return answer.status != 0 && answer.status != 429 && answer.status < 500;
}

void TaskRequest::send(ResourceClient& client) {
  const HttpFields fields = {{"Idempotency-Key", key}};
  const std::string query = dry_run ? "?dryRun=All" : "";
  if (steps.empty()) {
    answer = client.get(read);
  } else if (is_commit()) {
    Json operations = Json::array();
    for (const TaskStep& step : steps) operations.elements().push_back(operation_of(step));
    const Json body = Json::object({{"operations", operations}});
    answer = client.call("POST", "/apis/commit" + query, body.dump(), fields);
  } else {
    const TaskStep& step = steps.front();
    Json body = content_of(step);
    if (step.kind != Kind::kJsonPatch)
      add_conditions(step, body[step.kind == Kind::kDelete ? "preconditions" : "metadata"]);
    const std::string name = step.kind == Kind::kCreate ? "" : step.name;
    answer = client.call(way_of(step).method,
                         task_path(step.name_space, name) + way_of(step).below + query, body.dump(),
                         fields);
  }
}

std::string TaskRequest::text() const {
  std::string text = key + read + (dry_run ? " (dry run)" : "") + (retried ? " (retried)" : "");
  for (const TaskStep& step : steps) text += " " + operation_of(step).dump();
  return text + ": " + std::to_string(answer.status) + " " + answer.body;
}

}  // namespace writ::test
