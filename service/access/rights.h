#pragma once

#include <string>
#include <vector>

#include "events/log/command.h"
#include "service/rpc/caller.h"
#include "writ/identity/v1/access.pb.h"

// Principals as a decision sees them.

namespace writ {

StreamName principal_stream(const std::string& id);

/// With only its id and name if it has no event yet.
identity::v1::Principal read_principal(Reader& reader, const std::string& id);

identity::v1::CallerRef caller_ref(const Caller& caller);

/// The caller with the grants that the log gives them now: none if their token is revoked, expired
/// or not recorded, or if they were signed out. Group membership is as it was in their JWT.
Caller current_rights(Reader& reader, const identity::v1::CallerRef& ref);

/// The principals that have at least this role on `key`. Groups count as `is_person`.
std::vector<Caller> holders(Reader& reader, Role role, const ScopeKey& key);

}  // namespace writ
