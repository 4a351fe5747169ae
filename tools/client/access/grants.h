#pragma once

#include "tools/client/api.h"
#include "tools/terminal/command.h"
#include "writ/identity/v1/access.pb.h"

namespace writ::client {

/// `writ grant`, `writ revoke` and `writ grants`.
void add_grants(CommandSet& commands);

/// Every page, as one response.
identity::v1::ListPrincipalsResponse all_principals(Api& api,
                                                    identity::v1::ListPrincipalsRequest request);

/// A table with one row per grant.
void print_grants(const identity::v1::ListPrincipalsResponse& list);

}  // namespace writ::client
