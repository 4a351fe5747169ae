#pragma once

#include <string>

#include "service/resources/operation.h"

namespace writ {

// Both depend only on the write, so a repeated preparation gets the same results.

/// The uid of the object that an operation creates.
std::string made_uid(const ResourceWrite& write, std::size_t operation);
/// The name that an operation gives, or the one that a create leaves to the server.
std::string name_of(const ResourceWrite& write, std::size_t operation);

}  // namespace writ
