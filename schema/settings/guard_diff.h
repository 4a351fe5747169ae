#pragma once

#include <string>
#include <vector>

#include "writ/guard/v1/guard.pb.h"

namespace writ {

/// The values of `LeafChange.aspect`. Frozen.
inline constexpr char kLockAspect[] = "lock";
inline constexpr char kExceptionAspect[] = "exception";
inline constexpr char kProtectionAspect[] = "protection";

std::vector<audit::v1::LeafChange> diff_guards(const guard::v1::Guard& before,
                                               const guard::v1::Guard& after);

/// An exception's value, with its expiry.
audit::v1::LeafValue exception_value(const guard::v1::Exception& exception);

/// The row of the index of changes that finds the last change to one aspect of a path.
std::string aspect_path(const std::string& aspect, const std::string& path);

/// All rows of the index of changes for these differences, each once.
std::vector<std::string> indexed_paths(const std::vector<audit::v1::LeafChange>& changes);

}  // namespace writ
