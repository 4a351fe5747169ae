#pragma once

#include <functional>
#include <string>
#include <vector>

#include "schema/resources/definition.h"
#include "schema/resources/definition/definition_file.h"
#include "schema/resources/limits.h"

namespace writ {

/// The files of a directory that declare types, `*.yaml`, `*.yml` and `*.json`, or one file. None
/// for
/// "". Throws StartError.
std::vector<DefinitionFile> read_definition_files(const std::string& path);

/// The types of resources to serve: those made in code, and those declared in the files of a
/// directory. Throws StartError with file, line and rule, and with both places for a type that is
/// declared twice.
std::vector<Definition> load_definitions(const std::string& directory,
                                         std::vector<Definition> in_code,
                                         const std::function<void(const std::string&)>& warn = {});

/// The limits in a file; none for "". Throws StartError.
ResourceLimits load_limits(const std::string& file);

}  // namespace writ
