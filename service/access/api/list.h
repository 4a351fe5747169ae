#pragma once

#include "events/database/connection.h"
#include "service/access/file_recorder.h"
#include "service/rpc/context.h"
#include "writ/identity/v1/access.pb.h"

namespace writ {

/// One page of ListPrincipals; checks the caller's rights. `file`, which may be null, stands in
/// while access is not kept in the log.
identity::v1::ListPrincipalsResponse list_principals(
    Connection& connection, const RequestContext& context,
    const identity::v1::ListPrincipalsRequest& request, const TokenFileRecorder* file);

}  // namespace writ
