#pragma once

#include "service/oidc/provider.h"
#include "service/rpc/router.h"

namespace writ {

/// Serves `/auth/`: what clients need to know about the provider, and the console's authorization
/// code flow with PKCE. `provider` is null without OIDC, and must outlive the router.
void register_sign_in(Router& router, OidcProvider* provider);

}  // namespace writ
