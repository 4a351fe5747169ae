#pragma once

#include <string_view>

#include "schema/json/value.h"

namespace writ {

// The fields of the Kubernetes kinds that are built in. Go clients send these as protobuf.

/// The `openAPIV3Schema` of a Namespace, Lease or Event.
JsonValue built_in_schema(std::string_view api_version, std::string_view kind);

inline constexpr std::string_view kProtobufMagic{"k8s\0", 4};

/// A body that starts with `kProtobufMagic`, as JSON. Throws ResourceError.
JsonValue decode_kubernetes_protobuf(std::string_view body);

}  // namespace writ
