#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "service/resources/definitions.h"
#include "service/rpc/context.h"

namespace writ {

// A changed schema rewrites no object. Its new defaults are added when an object is read, and
// recorded with its next write.

/// The actor of the events that record them.
inline constexpr char kDefaultsActor[] = "writ:defaults";

/// An object that was stored at `position`, with the defaults that it lacks; nothing if it has all.
std::optional<JsonValue> with_new_defaults(const KnownDefinition& type, const JsonValue& stored,
                                           Position position, const ReserveMemory& reserve);
/// The same for a read, within the request's memory budget.
std::optional<std::string> with_new_defaults(const RequestContext& context,
                                             const KnownDefinition& type, std::string_view stored,
                                             Position position);

}  // namespace writ
