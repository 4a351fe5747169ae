#pragma once

#include <string>

#include "service/identity/directory.h"
#include "service/identity/token_file.h"
#include "service/oidc/claims.h"

// The rights of each kind of credential, by what the log says about it. All throw ConnectError if
// the credential is revoked, expired or suspended.

namespace writ {

/// An entry of this server's token file. It gets no more than the log records for it.
Caller caller_of_file_token(AccessDirectory& directory, const Token& token);

/// A token that was issued through the API.
Caller caller_of_issued_token(AccessDirectory& directory, const std::string& secret_sha256);

/// The holder of a verified JWT. Throws permission_denied if they have no role.
Caller caller_of_jwt(AccessDirectory& directory, const std::string& issuer,
                     const OidcIdentity& identity);

}  // namespace writ
