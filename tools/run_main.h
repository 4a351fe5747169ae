#pragma once

#include <vector>

#include "schema/resources/definition.h"

namespace writ {

/// Runs the `writ` command line with additional resource types, and returns the exit code. Every
/// command knows the types: `serve`, `rebuild`, `verify` and the rest. Call it once, from `main`.
/// It calls `complete` on definitions that still need it.
int run_main(int argc, char** argv, std::vector<Definition> definitions = {});

}  // namespace writ
