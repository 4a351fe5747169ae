#include "events/database/shared_queries.h"

#include <algorithm>

#include "events/errors.h"

namespace writ {
namespace {

constexpr std::chrono::milliseconds kLeast{250};  // that a query is given

}  // namespace

void SharedQueries::ask(const std::shared_ptr<Question>& mine, Clock::time_point deadline) {
  std::unique_lock lock(mutex_);
  waiting_.push_back(mine);
  bool led = false;  // at least once, however late
  while (!mine->done_) {
    if (!mine->begun_ && free_ > 0 && (!led || Clock::now() < deadline)) {
      led = true;
      lead(lock, deadline);
    } else if (mine->woken_.wait_until(lock, deadline) == std::cv_status::timeout && !mine->done_) {
      std::erase(waiting_, mine);
      mine->given_up_ = true;
      // This caller may have been woken to lead.
      if (!waiting_.empty()) waiting_.front()->woken_.notify_one();
      throw DeadlineExceeded("the database did not answer in time");
    }
  }
  if (mine->error) std::rethrow_exception(mine->error);
}

/// Runs one query for the callers that have waited longest, then wakes them and the next leader.
/// The query's deadline is the leader's; a caller with more time waits for another query.
void SharedQueries::lead(std::unique_lock<std::mutex>& lock, Clock::time_point deadline) {
  const auto count = static_cast<std::ptrdiff_t>(std::min(waiting_.size(), most_));
  const Questions questions(waiting_.begin(), waiting_.begin() + count);
  waiting_.erase(waiting_.begin(), waiting_.begin() + count);
  for (const auto& question : questions) question->begun_ = true;
  --free_;
  lock.unlock();
  std::exception_ptr error;
  bool late = false;
  try {
    run_(questions, std::max(deadline, Clock::now() + kLeast));
  } catch (const DeadlineExceeded&) {
    late = true;
  } catch (const std::exception&) {
    error = std::current_exception();
  }
  lock.lock();
  ++free_;
  for (auto place = questions.rbegin(); place != questions.rend(); ++place) {
    Question& question = **place;
    if (late) {
      question.begun_ = false;
      if (!question.given_up_) waiting_.push_front(*place);
    } else {
      if (error) question.error = error;
      question.done_ = true;
    }
  }
  const auto next = waiting_.empty() ? nullptr : waiting_.front();
  lock.unlock();  // or each woken thread would block on the mutex at once
  for (const auto& question : questions) question->woken_.notify_one();
  if (next) next->woken_.notify_one();
  lock.lock();
}

}  // namespace writ
