#pragma once

#include <string>
#include <vector>

#include "tests/acceptance/resources/resources_model.h"

namespace writ::test {

/// The results of requests.
struct TaskHistory {
  TaskStates left;
  std::size_t evicted = 0;
};

/// Checks whether the answers fit together. All writes in the log are replayed in its order;
/// refusals, dry runs and reads must fit some moment between their question and their answer.
/// Throws std::runtime_error with the first one that does not fit.
TaskHistory check_history(const std::vector<TaskRequest>& requests, const std::string& conninfo);

}  // namespace writ::test
