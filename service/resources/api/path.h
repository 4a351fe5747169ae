#pragma once

#include <map>
#include <string>
#include <string_view>

#include "service/resources/definitions.h"

namespace writ {

/// The target of a request below `/apis/`.
struct ResourcePath {
  const KnownDefinition* type;
  std::string name_space;  ///< "" for all of them, and for types without.
  std::string name;        ///< "" for the list.
  std::string part;        ///< Of the object: "status", "scale", or "" for all of it.
};

/// Reads `GROUP/VERSION/namespaces/NAMESPACE/PLURAL[/NAME[/PART]]`, or without namespaces. Throws
/// ResourceError when there is no such type.
ResourcePath parse_resource_path(const Definitions& definitions, std::string_view path);

/// The decoded parameters of a query. Throws ResourceError, also for an option with two values.
std::map<std::string, std::string> parse_parameters(std::string_view query);
/// "" when it is missing.
std::string parameter(const std::map<std::string, std::string>& parameters, const char* name);
bool is_true(const std::map<std::string, std::string>& parameters, const char* name);
/// 0 when it is missing. Throws ResourceError unless it is a whole number from 0 on.
std::int64_t whole_number(const std::map<std::string, std::string>& parameters, const char* name);
/// Throws ResourceError if one of `names` has a value. The message is that name and `why`.
void refuse_parameters(const std::map<std::string, std::string>& parameters,
                       std::initializer_list<const char*> names, std::string_view why);

/// Throws ResourceError.
JsonValue parse_body(std::string_view body);

}  // namespace writ
