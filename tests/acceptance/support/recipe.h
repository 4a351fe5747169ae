#pragma once

#include <filesystem>
#include <map>
#include <string>

namespace writ::test {

/// The first block of code after `text` in a document; of a console only the commands, without
/// their output. Throws std::runtime_error if there is none.
std::string recipe(const std::string& document, const std::string& text);

/// Runs commands of a document in a shell beside the data directory, which they know as `.writ`,
/// with PostgreSQL's programs on the path. Throws std::runtime_error when one fails.
void follow(const std::string& commands, const std::filesystem::path& data_directory,
            std::map<std::string, std::string> environment);

}  // namespace writ::test
