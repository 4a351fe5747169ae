#pragma once

#include <string>

#include "events/errors.h"
#include "events/types.h"

namespace writ {

/// Somebody changed an event in the database: it is not what its envelope recorded. All functions
/// of events/log/read/history.h that return events throw it instead. The text has no more than the
/// position, so that everybody may read it.
class ChangedEvent : public CorruptLog {
 public:
  explicit ChangedEvent(Position position)
      : CorruptLog("the event at position " + std::to_string(position.value) +
                   " is not the one that was recorded: somebody changed it in the database; `writ "
                   "verify` checks the whole log") {}
};

}  // namespace writ
