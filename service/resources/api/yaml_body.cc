#include "service/resources/api/yaml_body.h"

#include <algorithm>

#include "schema/resources/definition/yaml_file.h"
#include "service/resources/definitions.h"
#include "service/resources/error.h"

namespace writ {

JsonValue parse_yaml_body(std::string_view body, const Definitions& definitions) {
  // The server budgets memory by body size, so aliases must not make much of a small body.
  const DocumentLimits limits{std::min<std::size_t>(8 << 20, (256 << 10) + 32 * body.size())};
  const auto schemas = [&](std::string_view api_version, std::string_view kind) {
    const KnownDefinition* const type = definitions.find_kind(api_version, kind);
    return type == nullptr || type->built_in == BuiltIn::kManifest ? nullptr
                                                                   : &type->schema.declaration();
  };
  try {
    return YamlFile({only_document(read_documents(body, limits))}, schemas).documents().front();
  } catch (const BadDocument& e) {
    throw ResourceError::bad_request("the body cannot be read at line " + std::to_string(e.line()) +
                                     ": " + e.what());
  }
}

}  // namespace writ
