#include "service/oidc/session.h"

#include <algorithm>

#include "service/oidc/jwt.h"
#include "service/rpc/error.h"

namespace writ {
namespace {

// Browsers drop a cookie over 4 KiB, and a token with many groups is larger.
constexpr std::size_t kCookieChunkBytes = 3800;
constexpr std::size_t kCookieChunks = kMaxJwtBytes / kCookieChunkBytes + 1;
constexpr std::chrono::minutes kLoginLifetime{10};

std::string session_chunk_name(std::size_t index) { return "session" + std::to_string(index); }

/// A forged Host gains nothing: the provider redirects only to registered URLs.
std::string default_redirect_url(const HttpRequest& request) {
  const bool tls = request.tls || request.head.field("X-Forwarded-Proto") == "https";
  return std::string(tls ? "https://" : "http://")
      .append(request.head.host)
      .append("/auth/callback");
}

}  // namespace

BrowserSession::BrowserSession(const OidcOptions& options, const HttpRequest& request)
    : head_(request.head),
      redirect_url_(options.redirect_url.empty() ? default_redirect_url(request)
                                                 : options.redirect_url),
      secure_(redirect_url_.starts_with("https://")) {}

void BrowserSession::require_same_origin() const {
  // Browsers send Sec-Fetch-Site only over TLS and to loopback.
  const auto site = head_.find("Sec-Fetch-Site"), origin = head_.find("Origin");
  if (site ? *site == "same-origin" || *site == "none"
           : !origin || redirect_url_.starts_with(std::string(*origin) + "/"))
    return;
  throw ConnectError(
      Code::kPermissionDenied,
      "a page of another origin may not use the console's session cookie; send a bearer token");
}

std::string BrowserSession::token() const {
  std::string joined;
  for (std::size_t i = 0; i < kCookieChunks; ++i) joined += cookie(session_chunk_name(i));
  if (!joined.empty()) require_same_origin();
  return joined;
}

void BrowserSession::set_token(std::string_view token, std::chrono::seconds lifetime,
                               HttpResponse& response) const {
  // Unused chunks are cleared: they may be left from a longer token.
  for (std::size_t i = 0; i < kCookieChunks; ++i)
    set_cookie(session_chunk_name(i),
               token.substr(std::min(token.size(), i * kCookieChunkBytes), kCookieChunkBytes),
               lifetime, "Strict", response);
}

std::string BrowserSession::login() const { return std::string(cookie("login")); }

void BrowserSession::set_login(std::string_view value, HttpResponse& response) const {
  // Lax, because the provider's redirect is a cross-site navigation.
  set_cookie("login", value, kLoginLifetime, "Lax", response);
}

std::string BrowserSession::full_name(const std::string& name) const {
  // With this prefix, a sibling subdomain cannot plant the cookie.
  return (secure_ ? "__Host-writ_" : "writ_") + name;
}

std::string_view BrowserSession::cookie(const std::string& name) const {
  const std::string prefix = full_name(name) + "=";
  for (const HeaderField& field : head_.fields) {  // HTTP/2 sends a field per cookie
    if (!equals_ignore_case(field.name, "Cookie")) continue;
    for (std::string_view rest = field.value; !rest.empty();) {
      const std::size_t end = std::min(rest.find(';'), rest.size());
      const std::string_view pair = trim_blanks(rest.substr(0, end));
      if (pair.starts_with(prefix)) return pair.substr(prefix.size());
      rest.remove_prefix(std::min(end + 1, rest.size()));
    }
  }
  return {};
}

void BrowserSession::set_cookie(const std::string& name, std::string_view value,
                                std::chrono::seconds lifetime, const char* same_site,
                                HttpResponse& response) const {
  response.set_header("Set-Cookie", full_name(name) + "=" + std::string(value) +
                                        "; Path=/; HttpOnly; SameSite=" + same_site + "; Max-Age=" +
                                        std::to_string(value.empty() ? 0 : lifetime.count()) +
                                        (secure_ ? "; Secure" : ""));
}

}  // namespace writ
