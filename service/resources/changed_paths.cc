#include "service/resources/changed_paths.h"

#include <algorithm>

#include "schema/resources/object_diff.h"

namespace writ {

std::vector<std::string> next_changed_paths(const PreparedWrite& so_far, const std::string& stream,
                                            const ObjectView::Object& before,
                                            const JsonValue* after) {
  const bool is_first =
      before.position.value == 0 && std::ranges::none_of(so_far.events, [&](const NewEvent& event) {
        return event.stream.value == stream;
      });
  if (is_first) return {};
  if (!before.value || after == nullptr) return changed_pointers({}, {});
  return changed_pointers(*before.value, *after);
}

}  // namespace writ
