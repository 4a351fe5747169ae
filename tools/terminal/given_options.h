#pragma once

#include <string>

#include "tools/terminal/cli_fwd.h"

namespace writ {

/// Makes every option of the program and its commands refuse an empty value: an unset variable in a
/// script must not have the same effect as a missing option. An empty environment variable counts
/// as missing.
void refuse_empty_values(CLI::App& program);

/// Parses the arguments, and the environment variables of the chosen command. Throws what CLI11
/// throws, also for an invalid variable.
void parse_with_environment(CLI::App& program, int argc, const char* const* argv);

/// Why an argument `--name=` is refused: the parser would use the next argument as its value. ""
/// when there is none.
std::string empty_assignment(const CLI::App& program, int argc, const char* const* argv);

/// Whether the option of this name was on the command line, and not in the environment.
bool on_command_line(const CLI::App& command, const std::string& name);

/// The parser's message about an option; if the value is from the environment, with the variable's
/// name.
std::string with_origin(const CLI::App& program, const std::string& refusal);

}  // namespace writ
