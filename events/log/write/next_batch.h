#pragma once

#include <cstdint>
#include <deque>
#include <memory>
#include <mutex>

#include "events/log/write/batch.h"
#include "events/log/write/commit_queue.h"

namespace writ {

/// Decides waiting commands while the batch before them commits, as if that will succeed. This is
/// speculative: whatever turns out not to fit is discarded and decided again. Thread-safe.
class NextBatch {
 public:
  /// While this lives, `committing` is being written and commands are decided on top of it.
  class Overlap {
   public:
    /// `clock_offset` is the database's clock minus `running_time`.
    Overlap(NextBatch& next, const Batch& committing, std::chrono::microseconds clock_offset);
    ~Overlap();
    Overlap(const Overlap&) = delete;
    Overlap& operator=(const Overlap&) = delete;

   private:
    NextBatch& next_;
  };

  /// A CommitQueue::Prepare.
  void extend(const std::deque<PendingCommand*>& waiting);

  /// A batch that has decided the first of `commands` and continues the cached log, or null.
  std::unique_ptr<Batch> take(const PendingCommands& commands);
  void discard() { take({}); }

 private:
  template <typename Commands>
  bool is_prefix_of(const Commands& commands) const;

  std::mutex mutex_;  // guards everything below
  const Batch* committing_ = nullptr;
  std::chrono::microseconds clock_offset_{0};
  std::unique_ptr<Batch> batch_;
  std::uint64_t last_number_ = 0;  // of its commands
};

}  // namespace writ
