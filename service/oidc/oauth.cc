#include "service/oidc/oauth.h"

#include <chrono>
#include <stdexcept>
#include <variant>

#include "schema/text/base64.h"
#include "schema/text/quote.h"
#include "service/http/net/listen_address.h"
#include "service/outbound/http_client.h"

namespace writ {
namespace {

constexpr std::chrono::seconds kProviderTimeout{5};

JsonValue exchange_json(OutboundRequest request, const std::stop_token& stop) {
  request.timeout = kProviderTimeout;
  request.headers.emplace_back("Accept", "application/json");
  const OutboundResponse response = send_request(request, stop);
  auto parsed = parse_json(response.body);
  JsonValue* const json = std::get_if<JsonValue>(&parsed);
  const bool refusal = request.method == "POST" && response.status < 500 && json != nullptr &&
                       !json->text_at({"error"}).empty();
  if (response.status != 200 && !refusal)
    throw OutboundError(request.url + " responds with HTTP status " +
                        std::to_string(response.status));
  if (json == nullptr || json->object() == nullptr)
    throw OutboundError(request.url + " does not respond with a JSON object");
  return std::move(*json);
}

}  // namespace

std::string percent_encode(std::string_view text) {
  constexpr std::string_view kHexDigits = "0123456789ABCDEF";
  constexpr std::string_view kUnreserved =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._~";
  std::string out;
  for (const char c : text) {
    const std::size_t byte = static_cast<unsigned char>(c);
    if (kUnreserved.find(c) != std::string_view::npos)
      out += c;
    else
      out += {'%', kHexDigits[byte / 16], kHexDigits[byte % 16]};
  }
  return out;
}

std::string encode_form(const FormFields& fields) {
  std::string out;
  for (const auto& [name, value] : fields)
    out.append(out.empty() ? "" : "&").append(name).append("=").append(percent_encode(value));
  return out;
}

std::string encode_base64url(std::string_view bytes) {
  std::string out;
  for (const char c : encode_base64(bytes))
    if (c != '=') out += c == '+' ? '-' : c == '/' ? '_' : c;
  return out;
}

void check_provider_url(const std::string& url) {
  const OutboundUrl parts = check_url(url);
  if (!parts.tls && !is_loopback_name(parts.host))
    throw std::invalid_argument("the URL must begin with https://, unless its host is loopback");
}

JsonValue get_from_provider(const std::string& url, const std::string& ca_file,
                            const std::stop_token& stop) {
  return exchange_json({.url = url, .ca_file = ca_file}, stop);
}

JsonValue discover_provider(const std::string& issuer, const std::string& ca_file,
                            const std::stop_token& stop) {
  JsonValue metadata = get_from_provider(
      issuer + (issuer.ends_with('/') ? "" : "/") + ".well-known/openid-configuration", ca_file,
      stop);
  if (metadata.text_at({"issuer"}) != issuer)
    throw OutboundError("the provider's issuer is " +
                        quote_start(metadata.text_at({"issuer"}), 200) + ", not " + quote(issuer) +
                        "; --oidc-issuer must match it exactly");
  return metadata;
}

std::string provider_endpoint(const JsonValue& metadata, const std::string& name) {
  std::string url(metadata.text_at({name}));
  if (url.empty()) throw OutboundError("the provider's metadata has no " + name);
  try {
    check_provider_url(url);
  } catch (const std::invalid_argument& e) {
    throw OutboundError("the provider's " + name + " is invalid: " + e.what());
  }
  return url;
}

JsonValue post_to_provider(const std::string& url, const FormFields& fields,
                           const std::string& ca_file, const std::string& authorization) {
  OutboundRequest request{
      .method = "POST", .url = url, .body = encode_form(fields), .ca_file = ca_file};
  request.headers.emplace_back("Content-Type", "application/x-www-form-urlencoded");
  if (!authorization.empty()) request.headers.emplace_back("Authorization", authorization);
  return exchange_json(std::move(request), {});
}

std::string oauth_error_text(const JsonValue& response) {
  std::string text(response.text_at({"error"}));
  if (const auto description = response.text_at({"error_description"}); !description.empty())
    text.append(": ").append(description);
  return quote_start(text, 300);
}

}  // namespace writ
