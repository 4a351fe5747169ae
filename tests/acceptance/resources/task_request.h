#pragma once

#include <string>
#include <vector>

#include "tests/acceptance/support/resources.h"

namespace writ::test {

/// A change that a client requests for one task of `writ_with_tasks`.
struct TaskStep {
  enum class Kind {
    kCreate,
    kReplace,
    kPatch,
    kJsonPatch,  ///< Only where `spec.step` is `tested`.
    kPutStatus,
    kPatchStatus,
    kMark,     ///< Sets, or with 0 removes, a label and an annotation.
    kRelease,  ///< Removes all finalizers; each task is created with one.
    kDelete
  };
  Kind kind;
  std::string name_space, name;
  std::string uid, version;  ///< Conditions; "" for none.
  int number = 0;            ///< `spec.step`, `status.phase` or the mark.
  int tested = 0;
  std::string owner = {};  ///< Of a new one: its name in the same namespace, "" for none.

  std::string place() const { return name_space + "/" + name; }
};

/// A request with its answer. `sent` and `answered` number these moments, across all clients.
struct TaskRequest {
  std::string key;              ///< For idempotency.
  std::vector<TaskStep> steps;  ///< Several are a commit. None: `read` is read.
  std::string read;             ///< A path.
  bool dry_run = false;
  long sent = 0, answered = 0;
  bool retried = false;
  HttpAnswer answer;

  /// Whether the outcome is known.
  bool is_known() const;
  bool is_commit() const { return steps.size() > 1; }
  void send(ResourceClient& client);
  /// For people.
  std::string text() const;
};

}  // namespace writ::test
