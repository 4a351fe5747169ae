#pragma once

#include "service/resources/operation.h"
#include "service/resources/write/object_view.h"

namespace writ {

// `before` is null for a new object. These throw ResourceError.

/// Sets the owner references of `wanted` in `metadata`, without unknown fields.
void set_owners(const ResourceOperation& operation, const JsonValue& wanted, JsonValue& metadata);

bool owners_differ(const JsonValue& before, const JsonValue& after);

/// Fills in missing uids: if a commit creates an owner too, the caller cannot know its uid yet.
void resolve_owners(const ResourceOperation& operation, ObjectView& view, const JsonValue* before,
                    JsonValue& object);

/// Each new owner must exist, be live, and not be owned by the object.
void check_owners(const ResourceOperation& operation, ObjectView& view, const JsonValue* before,
                  const JsonValue& object);

/// The owner that a reference of `object` names, if it exists and has that uid.
const JsonValue* find_owner(ObjectView& view, const JsonValue& object, const JsonValue& reference);

}  // namespace writ
