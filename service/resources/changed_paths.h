#pragma once

#include <string>
#include <vector>

#include "service/resources/object_view.h"
#include "service/resources/prepare.h"

namespace writ {

/// What to add to the index `changed_paths` for the next event of `stream`, after those of
/// `so_far`: the same as its kind computes. `after` is null for a removal.
std::vector<std::string> next_changed_paths(const PreparedWrite& so_far, const std::string& stream,
                                            const ObjectView::Object& before,
                                            const JsonValue* after);

}  // namespace writ
