#pragma once

#include <string>

#include "events/types.h"

namespace writ {

/// The last event that Flyte's table reflects. Its hash tells timelines apart after a restore.
struct MirrorCursor {
  Position position = {};
  std::string leaf_hash = {};  ///< Hex; "" at position 0.
  Timestamp recorded_at = {};
};

}  // namespace writ
