#pragma once

#include "projections/policies/table.h"
#include "writ/identity/v1/access.pb.h"

namespace writ {

// The event types of a principal's stream. Frozen.
inline constexpr char kRoleGranted[] = "role.granted";
inline constexpr char kRoleRevoked[] = "role.revoked";
inline constexpr char kTokenCreated[] = "token.created";
inline constexpr char kTokenRecorded[] = "token.recorded";  ///< Seen in a token file.
inline constexpr char kTokenRevoked[] = "token.revoked";

NewEvent principal_event(const char* type, const identity::v1::Principal& principal);

PolicyFamily principal_family();
/// Of the stream in projections/access/restore.h.
PolicyFamily restore_family();

}  // namespace writ
