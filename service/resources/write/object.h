#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "schema/json/value.h"
#include "service/resources/operation.h"

namespace writ {

/// The name of an object's stream.
std::string resource_stream(const std::string& instance, const ResourceName& name);

/// TYPE/NAMESPACE/NAME, as people name an object.
std::string name_in_instance(const std::string& stream);

/// A stored object as clients see it: with its resourceVersion. `text` is the canonical text of an
/// object with a uid.
std::string with_resource_version(std::string_view text, const std::string& version);

/// The text at these names, "" when it is missing or null. Throws ResourceError for anything else:
/// a condition must not be ignored because it is a number.
std::string optional_text(const JsonValue& body, std::string_view first, std::string_view second);

/// Takes the namespace of a new object from the object itself if the request names none.
void set_namespace(ResourceOperation& operation);

/// Throws ResourceError when the namespace or the name is not allowed.
void check_names(const ResourceOperation& operation);

/// The paths of the fields in an object's metadata that Kubernetes does not define.
std::vector<std::string> unknown_metadata(const JsonValue& object);
/// Adds the paths of the members of `object` that are not `known`. `object` may be null.
void add_unknown_fields(const JsonValue* object, const std::string& prefix,
                        std::initializer_list<std::string_view> known,
                        std::vector<std::string>& paths);

/// A new object, made from what the client sent. `operation` has its name. Throws ResourceError.
JsonValue new_object(const ResourceOperation& operation, const std::string& uid, Timestamp now);

/// An object after a change that the client asked for. Fields of the server are taken from
/// `before`; if the client wants to change them, this throws ResourceError.
JsonValue changed_object(const ResourceOperation& operation, const JsonValue& before,
                         JsonValue wanted);

/// Increases the generation if something changed that it counts.
void set_generation(JsonValue& object, const JsonValue& before);

/// The time in Kubernetes' form: whole seconds.
std::string seconds_text(Timestamp time);

}  // namespace writ
