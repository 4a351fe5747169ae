#pragma once

#include <functional>
#include <string>

#include "events/database/connection_pool.h"
#include "service/resources/write/service.h"

namespace writ {

/// Takes every unfinished deletion as far as it can go, each in the name of its requester. Owners
/// take turns, one bounded write each, so that a large or stuck cascade delays no other. A
/// deletion that fails is reported to `fail` and left for the next pass. Returns whether anything
/// has changed.
bool run_deletion_pass(ResourceService& service, ConnectionPool& pool,
                       const std::function<bool()>& is_stopping,
                       const std::function<void(const std::string&)>& fail);

}  // namespace writ
