#pragma once

#include <vector>

#include "events/log/stream_kind.h"

namespace writ {

/// All kinds of streams that this program knows. Everything that writes, rebuilds, checks or
/// exports a log uses this list.
const std::vector<StreamKind>& stream_kinds();

}  // namespace writ
