#include "tests/acceptance/resources/resources_model.h"

#include <algorithm>
#include <tuple>

namespace writ::test {
namespace {

using Kind = TaskStep::Kind;

/// Of the owner of the task at `place`.
std::string owner_place(const std::string& place, const std::string& owner) {
  return place.substr(0, place.find('/') + 1) + owner;
}

bool owns(const std::string& owner, const std::string& place, const TaskState& task) {
  return !task.owner.empty() && !task.terminating && owner_place(place, task.owner) == owner;
}

/// Deletes a task and what it owns: owned tasks first; those with a finalizer are only marked.
void end(const std::string& place, TaskStates& tasks, TaskEffect& effect) {
  std::vector<std::string> ended = {place};
  for (std::size_t i = 0; i < ended.size(); ++i)
    for (const auto& [child, task] : tasks)
      if (child != place && owns(ended[i], child, task)) ended.push_back(child);
  for (auto one = ended.rbegin(); one != ended.rend(); ++one) {
    TaskState& task = tasks.at(*one);
    if (!task.finalizer || !task.terminating) effect.changed.push_back(*one);
    task.terminating = true;
    if (!task.finalizer) tasks.erase(*one);
  }
}

TaskEffect create(const TaskStep& step, TaskStates& tasks) {
  if (tasks.contains(step.place())) return {"ResourceAlreadyExists"};
  if (!step.owner.empty()) {
    const auto owner = tasks.find(owner_place(step.place(), step.owner));
    const std::string path = "metadata.ownerReferences[0]";
    if (owner == tasks.end()) return {"OwnerNotFound", path};
    if (owner->second.terminating) return {"OwnerTerminating", path};
  }
  TaskState made;
  made.number = step.number;
  made.owner = step.owner;
  return {"", "", {step.place()}, tasks[step.place()] = made};
}

/// The new state of a task after a step that neither creates nor deletes.
void change(const TaskStep& step, bool in_commit, TaskState& task) {
  switch (step.kind) {
    case Kind::kReplace:  // has nothing but a number
      task.finalizer = false;
      task.mark = "";
      if (in_commit) task.phase = 0;  // else the status is apart
      [[fallthrough]];
    case Kind::kPatch:
    case Kind::kJsonPatch:
      if (task.number != step.number) ++task.generation;
      task.number = step.number;
      break;
    case Kind::kPutStatus:
    case Kind::kPatchStatus:
      task.phase = step.number;
      break;
    case Kind::kMark:
      task.mark = step.number == 0 ? "" : std::to_string(step.number * 11);
      break;
    default:
      task.finalizer = false;
  }
}

TaskEffect apply(const TaskStep& step, bool in_commit, TaskStates& tasks) {
  if (step.kind == Kind::kCreate) return create(step, tasks);
  const std::string place = step.place();
  const auto found = tasks.find(place);
  if (found == tasks.end()) return {"ResourceNotFound"};
  TaskState& task = found->second;
  if (!step.uid.empty() && !task.uid.ends_with(" " + step.uid))
    return {"ResourceIncarnationChanged"};
  if (!step.version.empty() && step.version != std::to_string(task.version))
    return {"ResourceVersionConflict"};
  if (step.kind == Kind::kJsonPatch && step.tested != task.number) return {"TEST_OPERATION_FAILED"};
  TaskEffect effect;
  effect.told = task;
  if (step.kind == Kind::kDelete) {
    end(place, tasks, effect);
    effect.gone = !tasks.contains(place);
    if (!effect.gone) effect.told = task;
    return effect;
  }
  change(step, in_commit, task);
  if (effect.told != task) effect.changed.push_back(place);
  effect.told = task;
  if (task.terminating && !task.finalizer) end(place, tasks, effect);
  return effect;
}

/// Evicts as few tasks as possible, those released first before others; never one that the request
/// uses, that owns another one or that is being deleted.
void make_room(const TaskRequest& request, const TaskStates& before, TaskOutcome& outcome) {
  std::vector<std::tuple<int, std::string, std::string>> released;  // when, the uid and the place
  for (const auto& [place, task] : before) {
    const bool is_seen = std::ranges::any_of(request.steps, [&](const TaskStep& step) {
      return step.place() == place || owner_place(step.place(), step.owner) == place;
    });
    const bool is_owner = std::ranges::any_of(
        before, [&](const auto& other) { return owns(place, other.first, other.second); });
    const auto now = outcome.tasks.find(place);
    if (task.phase > 1 && !is_seen && !is_owner && now != outcome.tasks.end() &&
        !now->second.terminating)
      released.emplace_back(task.phase, task.uid, place);
  }
  std::ranges::sort(released);
  for (const auto& [when, uid, place] : released) {
    if (outcome.tasks.size() <= kMostTasks) break;
    outcome.tasks.erase(place);
    outcome.evicted.push_back(place);
  }
  if (outcome.tasks.size() > kMostTasks) outcome.error = "ResourceQuotaExceeded";
}

}  // namespace

TaskState read_task(const Json& object) {
  const auto number = [&](const std::vector<std::string>& names) {
    const std::string text = text_at(object, names);
    return text.empty() ? 0 : std::stol(text);
  };
  const Json& metadata = object.at("metadata");
  const Json* const owners = metadata.find("ownerReferences");
  return {text_at(metadata, {"creationTimestamp"}) + " " + text_at(metadata, {"uid"}),
          number({"metadata", "resourceVersion"}),
          static_cast<int>(number({"spec", "step"})),
          static_cast<int>(number({"metadata", "generation"})),
          static_cast<int>(number({"status", "phase"})),
          text_at(metadata, {"labels", "mark"}) + text_at(metadata, {"annotations", "mark"}),
          metadata.find("finalizers") != nullptr,
          metadata.find("deletionTimestamp") != nullptr,
          owners == nullptr ? "" : text_at(owners->elements().at(0), {"name"})};
}

TaskStates read_tasks(const Json& list) {
  TaskStates tasks;
  for (const Json& item : list.at("items").elements())
    tasks[text_at(item, {"metadata", "namespace"}) + "/" + text_at(item, {"metadata", "name"})] =
        read_task(item);
  return tasks;
}

TaskOutcome outcome_of(const TaskRequest& request, const TaskStates& before, long position) {
  TaskOutcome outcome{.tasks = before, .position = position};
  std::map<std::string, long> versions;  // conditions refer to the objects from before
  for (std::size_t i = 0; i < request.steps.size(); ++i) {
    const TaskStep& step = request.steps[i];
    TaskEffect effect = apply(step, request.is_commit(), outcome.tasks);
    if (effect.error.empty() && step.kind == Kind::kReplace && !step.version.empty() &&
        versions.contains(step.place()))
      effect.error = "ResourceVersionConflict";
    if (!effect.error.empty()) {
      outcome.error = effect.error;
      if (request.is_commit()) outcome.error += " operations[" + std::to_string(i) + "]";
      if (!effect.path.empty()) outcome.error += (request.is_commit() ? "." : " ") + effect.path;
      return outcome;
    }
    for (const std::string& place : effect.changed) versions[place] = ++outcome.position;
    // A dry run changes no versions.
    const auto version = versions.find(request.steps[i].place());
    if (version != versions.end() && !request.dry_run) effect.told.version = version->second;
    outcome.effects.push_back(std::move(effect));
  }
  if (outcome.tasks.size() > kMostTasks) make_room(request, before, outcome);
  outcome.position += static_cast<long>(outcome.evicted.size());
  for (const auto& [place, version] : versions)
    if (const auto task = outcome.tasks.find(place); task != outcome.tasks.end())
      task->second.version = version;
  return outcome;
}

}  // namespace writ::test
