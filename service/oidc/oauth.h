#pragma once

#include <stop_token>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "schema/json/value.h"

// Requests to an OpenID provider, for the server and the CLI. All throw OutboundError.

namespace writ {

using FormFields = std::vector<std::pair<std::string, std::string>>;

std::string percent_encode(std::string_view text);
/// As `application/x-www-form-urlencoded`.
std::string encode_form(const FormFields& fields);
/// Without padding (RFC 7515, section 2).
std::string encode_base64url(std::string_view bytes);

/// Throws std::invalid_argument unless the URL is https, or http on loopback.
void check_provider_url(const std::string& url);

/// Fetches a JSON object.
JsonValue get_from_provider(const std::string& url, const std::string& ca_file,
                            const std::stop_token& stop = {});

/// Fetches the provider's metadata, and checks that it names this issuer.
JsonValue discover_provider(const std::string& issuer, const std::string& ca_file,
                            const std::stop_token& stop = {});

/// The URL that the metadata has under `name`, such as `token_endpoint`.
std::string provider_endpoint(const JsonValue& metadata, const std::string& name);

/// Returns the response's JSON object, which has the member `error` if the provider refuses.
JsonValue post_to_provider(const std::string& url, const FormFields& fields,
                           const std::string& ca_file, const std::string& authorization = "");

/// The provider's `error` and `error_description`, quoted.
std::string oauth_error_text(const JsonValue& response);

}  // namespace writ
