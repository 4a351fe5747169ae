#pragma once

#include <map>
#include <string>
#include <string_view>

#include "service/resources/api/path.h"
#include "service/resources/operation.h"
#include "service/rpc/context.h"

namespace writ {

// These throw ResourceError.

[[noreturn]] void refuse_method(const std::string& allowed);

bool has_yaml_body(const RequestContext& context);
/// An object as JSON, YAML or, for built-in kinds, protobuf. Some clients of JSON do not say so.
JsonValue parse_object_body(const RequestContext& context, std::string_view body,
                            const Definitions& definitions);

/// The operation of a POST, PUT, PATCH or DELETE. Options in the body are added to `parameters`.
ResourceOperation read_write_request(const RequestContext& context, const Definitions& definitions,
                                     const ResourcePath& what, std::string_view body,
                                     std::map<std::string, std::string>& parameters);

}  // namespace writ
