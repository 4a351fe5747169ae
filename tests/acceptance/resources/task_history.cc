#include "tests/acceptance/resources/task_history.h"

#include <algorithm>
#include <set>

#include "tests/acceptance/support/in_parallel.h"
#include "tests/acceptance/support/log_checks.h"

namespace writ::test {
namespace {

using Positions = std::pair<long, long>;          // the first and the last
using Uids = std::map<std::string, std::string>;  // of new tasks, by the place

/// Whether the answer has the result of each step. Stores in `made` what only the answer knows.
bool tells(const TaskRequest& request, const TaskOutcome& outcome, Uids& made) {
  if (request.answer.status / 100 != 2) return false;
  const Json body = request.answer.json();
  for (std::size_t i = 0; i < request.steps.size(); ++i) {
    const std::string place = request.steps[i].place();
    // A retry returns the state of each task after the whole request.
    const bool is_last = std::none_of(
        request.steps.begin() + static_cast<std::ptrdiff_t>(i) + 1, request.steps.end(),
        [&](const TaskStep& later) { return later.place() == place; });
    if (!is_last && request.retried && !request.dry_run) continue;
    const Json& told = request.is_commit() ? body.at("items").elements().at(i) : body;
    const TaskEffect& effect = outcome.effects[i];
    TaskState expected = effect.told;
    if (effect.gone) {
      if (text_at(told, {"status"}) != "Success") return false;
      if (!expected.uid.empty() && !expected.uid.ends_with(" " + text_at(told, {"details", "uid"})))
        return false;
      continue;
    }
    const TaskState is = read_task(told);
    if (expected.uid.empty()) expected.uid = made.emplace(place, is.uid).first->second;
    if (is != expected) return false;
  }
  return true;
}

class History {
 public:
  History(const std::vector<TaskRequest>& requests, const std::string& conninfo)
      : requests_(requests) {
    for (const Row& row : query(conninfo,
                                "SELECT idempotency_key, first_position, last_position FROM"
                                " writ.commands WHERE idempotency_key IS NOT NULL"))
      remembered_[row[0]] = {std::stol(row[1]), std::stol(row[2])};
    for (const Row& row :
         query(conninfo,
               "SELECT position, split_part(stream, '/', 4) || '/' || split_part(stream, '/', 5)"
               " FROM writ.events WHERE type = 'resource.evicted'"))
      evicted_[std::stol(row[0])] = row[1];
  }

  TaskHistory check() {
    for (const TaskRequest& request : requests_)
      if (const auto found = remembered_.find(request.key); found != remembered_.end())
        accepted_.emplace_back(found->second, &request);
    require(accepted_.size() == remembered_.size(), "the log has what nobody sent, or sent twice");
    // A request that changes nothing comes after the events that it has seen.
    std::ranges::sort(accepted_);
    for (const auto& [positions, request] : accepted_)
      explain(*request, [&] { accept(*request, positions); });
    for (const TaskRequest& request : requests_)
      if (!remembered_.contains(request.key) && request.is_known())
        explain(request, [&] { check_moment(request); });
    return {states_.rbegin()->second, evicted_.size()};
  }

 private:
  template <typename Check>
  static void explain(const TaskRequest& request, Check check) {
    try {
      check();
    } catch (const std::exception& e) {
      throw std::runtime_error(std::string(e.what()) + ": " + request.text());
    }
  }

  const TaskStates& at(long position) const {
    return std::prev(states_.upper_bound(position))->second;
  }

  void accept(const TaskRequest& request, const Positions& positions) {
    const auto [first, last] = positions;
    require(!request.dry_run, "a dry run is recorded");
    TaskOutcome outcome = outcome_of(request, at(first - 1), first - 1);
    require(outcome.error.empty(), "recorded, but should be refused with " + outcome.error);
    Uids made;
    require(tells(request, outcome, made), "recorded, but told otherwise");
    for (const auto& [place, uid] : made) {
      require(uids_.insert(uid).second, "an old uid");
      if (outcome.tasks.contains(place)) outcome.tasks[place].uid = uid;
    }
    require(outcome.position == last, "it has another number of events");
    long position = last - static_cast<long>(outcome.evicted.size());
    for (const std::string& place : outcome.evicted)
      require(evicted_[++position] == place, "another one than " + place + " made room");
    if (last >= first) states_[last] = std::move(outcome.tasks);
  }

  void check_moment(const TaskRequest& request) const {
    long from = 0, to = 0;
    for (const auto& [positions, other] : accepted_) {
      if (other->answered < request.sent) from = std::max(from, positions.second);
      if (other->sent < request.answered) to = std::max(to, positions.second);
    }
    if (request.read.ends_with("/tasks")) {
      const Json list = request.answer.json();
      const long position = std::stol(text_at(list, {"metadata", "resourceVersion"}));
      require(position >= from, "the list is older than what was answered before");
      require(read_tasks(list) == at(position), "the list is not of that moment");
      return;
    }
    for (auto state = std::prev(states_.upper_bound(from));
         state != states_.end() && (state->first <= to || state->first <= from); ++state)
      if (fits(request, state->second)) return;
    throw std::runtime_error("there was no such moment");
  }

  static bool fits(const TaskRequest& request, const TaskStates& tasks) {
    const std::string error = error_text(request.answer);
    if (!request.steps.empty()) {
      const TaskOutcome outcome = outcome_of(request, tasks, 0);
      if (!outcome.error.empty()) return error.ends_with(" " + outcome.error);
      Uids made;
      return request.dry_run && tells(request, outcome, made);
    }
    for (const auto& [place, task] : tasks) {
      const std::size_t slash = place.find('/');
      if (task_path(place.substr(0, slash), place.substr(slash + 1)) == request.read)
        return request.answer.status == 200 && read_task(request.answer.json()) == task;
    }
    return error == "404 NotFound ResourceNotFound";
  }

  const std::vector<TaskRequest>& requests_;
  std::map<std::string, Positions> remembered_;  // by the key
  std::vector<std::pair<Positions, const TaskRequest*>> accepted_;
  std::map<long, std::string> evicted_;         // places by position
  std::map<long, TaskStates> states_{{0, {}}};  // from that position on
  std::set<std::string> uids_;
};

}  // namespace

TaskHistory check_history(const std::vector<TaskRequest>& requests, const std::string& conninfo) {
  return History(requests, conninfo).check();
}

}  // namespace writ::test
