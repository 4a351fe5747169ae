#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace writ {

// Percent-encoded text in the target of a request (RFC 3986 section 2.1).

/// Decodes each segment of a path once, so that a `%2F` stays inside its segment: "/a/b%2Fc" is
/// {"a", "b/c"}, "/" is {""}. Nothing when the path does not start with '/', when an escape is
/// broken, or when a decoded segment has a control character.
std::optional<std::vector<std::string>> decode_path(std::string_view path);

/// Decodes one part of a query, where '+' is a space. Nothing when an escape is broken.
std::optional<std::string> decode_query_part(std::string_view text);

/// The parameters of a query in their order, decoded. Nothing when an escape is broken.
std::optional<std::vector<std::pair<std::string, std::string>>> decode_query(
    std::string_view query);

}  // namespace writ
