#include "schema/json/value.h"
#include "service/resources/types.h"

namespace writ {
namespace {

constexpr char kSchema[] = R"({"type": "object", "properties": {
  "spec": {"type": "object", "properties": {"step": {"type": "integer"}}},
  "status": {"type": "object", "properties": {"phase": {"type": "integer"}}}}})";

/// Phase 1 means work in progress. A later one is also the second at which the task was released.
std::optional<ResourceRetention::Time> release_at(const JsonValue& task) {
  const JsonValue* const phase = task.find({"status", "phase"});
  if (phase == nullptr || *phase->integer() < 2) return std::nullopt;
  return ResourceRetention::Time(std::chrono::seconds(*phase->integer()));
}

}  // namespace

/// The types of the program `writ_with_tasks`. Files cannot yet declare when an object is released.
std::vector<Definition> types_in_code() {
  Definition task;
  task.type = {"personal.example", "v1alpha1", "Task", "tasks"};
  task.source = "task_type.cc";
  task.schema = Schema(std::get<JsonValue>(parse_json(kSchema)));
  task.finalizers = {"personal.example/cleanup"};
  task.retention = {release_at, {}};
  complete(&task);
  return {task};
}

}  // namespace writ
