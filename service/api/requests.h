#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "events/types.h"
#include "schema/resources/subject.h"
#include "schema/settings/scope.h"
#include "schema/settings/validate.h"
#include "service/rpc/context.h"

namespace writ {

/// Throws invalid_argument with the first violation as its message and all of them as BadRequest.
[[noreturn]] void throw_violations(const std::vector<Violation>& violations);

/// The same, when there are any.
void refuse(const std::vector<Violation>& violations);

/// The scope that a request names; also sets the key in the request log. Throws ConnectError when
/// the key is missing or malformed.
ScopeKey checked_key(const RequestContext& context, const flyteidl2::settings::SettingsKey* key);

/// The key of a request, null when it has none.
template <typename Request>
const flyteidl2::settings::SettingsKey* key_of(const Request& request) {
  return request.has_key() ? &request.key() : nullptr;
}

/// The resource that a request names instead of a key. Throws invalid_argument naming `path`, also
/// when there is a key.
ResourceSubject checked_resource(const std::string& text, bool has_key, const std::string& path);

/// The version that a request expects. If it is beyond the log's range, no record has it.
StreamVersion expected_version(std::uint64_t version);

/// Throws invalid_argument when a change needs a reason and has none. Call it for everything that
/// changes data.
void check_reason(const RequestContext& context);

/// Distinguishes a command from others under the same idempotency key: `what` is everything in it
/// besides its method, record and expected version.
std::string command_fingerprint(std::string_view method, const ScopeKey& key,
                                StreamVersion expected, std::string_view what);

}  // namespace writ
