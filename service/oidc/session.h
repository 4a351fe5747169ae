#pragma once

#include <chrono>
#include <string>
#include <string_view>

#include "service/http/message/message.h"
#include "service/oidc/options.h"

namespace writ {

/// The cookies of one request. The session cookie holds the ID token itself, so every server can
/// verify it without a shared secret or a query.
class BrowserSession {
 public:
  BrowserSession(const OidcOptions& options, const HttpRequest& request);

  /// Where the provider sends the browser back to.
  const std::string& redirect_url() const { return redirect_url_; }

  /// Throws permission_denied if a page of another origin sent the request.
  void require_same_origin() const;

  /// The ID token, or "". Where there is one, requires the same origin.
  std::string token() const;
  /// An empty token signs out.
  void set_token(std::string_view token, std::chrono::seconds lifetime,
                 HttpResponse& response) const;

  /// What `set_login` stored for a sign-in in progress, or "".
  std::string login() const;
  void set_login(std::string_view value, HttpResponse& response) const;

 private:
  std::string full_name(const std::string& name) const;
  std::string_view cookie(const std::string& name) const;
  void set_cookie(const std::string& name, std::string_view value, std::chrono::seconds lifetime,
                  const char* same_site, HttpResponse& response) const;

  const RequestHead& head_;
  const std::string redirect_url_;
  const bool secure_;
};

}  // namespace writ
