#pragma once

#include "tools/terminal/command.h"

namespace writ::client {

void add_locks(CommandSet& commands);      ///< lock, unlock and locks
void add_exception(CommandSet& commands);  ///< exception grant, list and revoke
void add_approvals(CommandSet& commands);  ///< protect, unprotect, proposals, approve and reject
void add_sync(CommandSet& commands);       ///< pull, plan and sync

}  // namespace writ::client
