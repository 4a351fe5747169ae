#pragma once

#include <map>
#include <string>
#include <vector>

#include "tests/acceptance/resources/task_request.h"

namespace writ::test {

struct TaskState {
  std::string uid;  ///< After the time of its creation: in this order they make room.
  long version = 0;
  int number = 0, generation = 1;
  int phase = 0;          ///< 0: none. From 2 on it is released, in this order.
  std::string mark = {};  ///< Its label and its annotation.
  bool finalizer = true, terminating = false;
  std::string owner = {};  ///< Its name: a task whose owner has gone is being deleted.
  friend bool operator==(const TaskState&, const TaskState&) = default;
};
/// The largest number of tasks. If more are created, released ones are removed.
inline constexpr std::size_t kMostTasks = 4;
using TaskStates = std::map<std::string, TaskState>;  ///< By the place.

TaskState read_task(const Json& object);
/// What a list of tasks tells.
TaskStates read_tasks(const Json& list);

/// The result of one step: an error, or events.
struct TaskEffect {
  std::string error = {};
  std::string path = {};                  ///< Of the field at fault.
  std::vector<std::string> changed = {};  ///< The place that each event is about.
  TaskState told = {};                    ///< Without the uid of a new task.
  bool gone = false;                      ///< It is told that the task is deleted.
};

/// The result of all steps of a request.
struct TaskOutcome {
  std::string error = {};  ///< The first one and where, "" when there is none.
  std::vector<TaskEffect> effects = {};
  std::vector<std::string> evicted = {};  ///< The places, in the order of their events.
  TaskStates tasks = {};                  ///< Afterwards.
  long position = 0;                      ///< Of the last event.
};

/// `position`: of the last event before. Only this function knows the effects of writes.
TaskOutcome outcome_of(const TaskRequest& request, const TaskStates& before, long position);

}  // namespace writ::test
