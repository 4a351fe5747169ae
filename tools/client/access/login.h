#pragma once

#include "tools/terminal/command.h"

namespace writ::client {

/// `writ login`, `writ logout` and `writ whoami`.
void add_login(CommandSet& commands);

}  // namespace writ::client
