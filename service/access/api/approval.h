#pragma once

#include <cstdint>

#include "service/access/api/service.h"
#include "writ/identity/v1/access.pb.h"

namespace writ {

/// Throws failed_precondition if the change gives a role on, above or below a protected scope. It
/// has no emergency bypass, so every approver's grant predates the protection or was approved.
void require_unprotected(const identity::v1::AccessChange& change, Reader& reader);

/// Opens a proposal for a validated grant or token. Returns its number; 0 if nothing would change.
std::uint64_t propose_access(const AccessSources& sources, const RequestContext& context,
                             identity::v1::AccessChange change);

}  // namespace writ
