#pragma once

namespace writ {

/// Thrown by a handler that has opened its stream and cannot complete it. The connection is closed,
/// so that the client does not take the incomplete answer for the whole.
struct StreamBroken {};

}  // namespace writ
