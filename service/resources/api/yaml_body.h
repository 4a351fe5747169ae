#pragma once

#include <string_view>

#include "schema/json/value.h"

namespace writ {

class Definitions;

/// Reads a request body of type `application/yaml`: one document. Throws ResourceError.
JsonValue parse_yaml_body(std::string_view body, const Definitions& definitions);

}  // namespace writ
