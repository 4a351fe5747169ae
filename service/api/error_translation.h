#pragma once

#include <exception>
#include <optional>

#include "service/rpc/error.h"

namespace writ {

/// The client's error for an exception of the lower layers, or nothing when that is a bug: then the
/// client gets only a request id.
///
/// `unavailable`, and `deadline_exceeded` after a change was sent, mean that the outcome may be
/// unknown; every other error means that the request had no effect.
std::optional<ConnectError> translate_storage_error(std::exception_ptr error);

}  // namespace writ
