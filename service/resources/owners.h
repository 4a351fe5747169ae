#pragma once

#include "service/resources/object_view.h"
#include "service/resources/operation.h"

namespace writ {

/// Adds the owners that the operation asks for to a new object, each with its uid: if a commit
/// creates both, the caller cannot know the uid yet. Throws ResourceError for an invalid owner.
void set_owners(const ResourceOperation& operation, ObjectView& view, JsonValue& object);

/// Throws ResourceError unless all owners of an object exist and are not being deleted.
void check_owners(const ResourceOperation& operation, ObjectView& view, const JsonValue& object);

/// The owner that a reference of `object` names, if it exists and has that uid.
const JsonValue* find_owner(ObjectView& view, const JsonValue& object, const JsonValue& reference);

}  // namespace writ
