#pragma once

#include <string>
#include <vector>

#include "schema/resources/definition.h"

namespace writ {

/// Throws StartError if a definition is one that the log has since replaced. A server that restarts
/// with old files must not undo what another one applied.
void reject_stale_definitions(const std::string& conninfo,
                              const std::vector<Definition>& definitions);

}  // namespace writ
