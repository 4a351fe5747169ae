#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace writ {

/// `changed_paths` of two records as JSON, parsing only the top-level members whose bytes differ.
/// `after` must have only known settings. Nothing if `before` has others, or is no record.
std::optional<std::vector<std::string>> changed_payload_paths(std::string_view before,
                                                              std::string_view after);

}  // namespace writ
