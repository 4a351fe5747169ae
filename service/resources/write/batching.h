#pragma once

#include <string>
#include <vector>

#include "projections/resources/released.h"

namespace writ {

/// How far a write has come in its search for objects to evict. Each page of candidates is
/// examined by a preparation of its own, so that memory does not grow with those that must stay.
struct EvictionSearch {
  std::string after;                     ///< The cursor of the current page.
  std::size_t page_size = 128;           ///< In index rows.
  std::vector<ReleasedResource> chosen;  ///< On earlier pages; checked again at the end.
  std::size_t read_by_rules = 0;         ///< Candidates on earlier pages that the write reads.
};

/// The batches in which a write loads objects that the client did not name. Kept from one
/// preparation of the write to the next.
struct WriteBatching {
  EvictionSearch eviction;
  std::size_t max_candidates = 256;  ///< To load for one page of that search.
  std::size_t loaded_candidates = 0;
  bool defer_cascade = false;  ///< Leaves all dependents to the deletion worker.
  bool loaded_dependents = false;
  bool under_lock = false;  ///< Prepared in the sequencer, after other commands of its batch.

  /// For a write that has read too much. False when smaller batches cannot help.
  bool shrink() {
    if (loaded_candidates > 1) {
      max_candidates = loaded_candidates / 2;
      loaded_candidates = 0;
      return true;
    }
    if (!loaded_dependents || defer_cascade) return false;
    defer_cascade = true;
    return true;
  }
};

}  // namespace writ
