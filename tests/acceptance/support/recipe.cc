#include "tests/acceptance/support/recipe.h"

#include <cstdlib>
#include <fstream>
#include <stdexcept>

#include "tests/acceptance/support/child.h"
#include "tests/acceptance/support/local_postgres.h"

namespace writ::test {

std::string recipe(const std::string& document, const std::string& text) {
  std::ifstream file(WRIT_SOURCE_DIR "/" + document);
  std::string line, lines;
  while (std::getline(file, line) && line.find(text) == std::string::npos) continue;
  while (std::getline(file, line) && !line.starts_with("```")) continue;
  const bool is_console = line == "```console";
  for (bool goes_on = false; std::getline(file, line) && line != "```";) {
    const bool begins = is_console && line.starts_with("$ ");
    if (is_console && !begins && !goes_on) continue;
    lines += line.substr(begins ? 2 : 0) + "\n";
    goes_on = line.ends_with('\\');
  }
  if (lines.empty()) throw std::runtime_error(document + " has no block after " + text);
  return lines;
}

void follow(const std::string& commands, const std::filesystem::path& data_directory,
            std::map<std::string, std::string> environment) {
  const std::filesystem::path here = data_directory.parent_path() / "here";
  std::filesystem::create_directory(here);
  if (!is_symlink(here / ".writ")) create_directory_symlink(data_directory, here / ".writ");
  const std::filesystem::path programs =
      std::filesystem::path(postgres_program("psql")).parent_path();
  environment["PATH"] = programs.string() + ":" + std::getenv("PATH");
  run_to_end({.arguments = {"/bin/bash", "-euc", commands},
              .environment = std::move(environment),
              .directory = here});
}

}  // namespace writ::test
