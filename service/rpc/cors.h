#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "service/http/message/message.h"

namespace writ {

// Cross-origin requests of web pages (the Fetch standard's CORS protocol).

/// Whether this is a valid origin: `http://host`, `https://host:port`, in lower case, without the
/// scheme's default port, a path, or a slash at the end.
bool is_origin(std::string_view text);

/// Whether a page of this origin may call.
bool is_allowed_origin(const std::vector<std::string>& allowed, std::string_view origin);

/// Protects a server without authentication from web pages, including DNS rebinding. Throws
/// ConnectError when the Host is not the server's, or when a page of another origin calls without
/// permission. Links to the server are allowed.
void check_own_page(const std::function<bool(std::string_view)>& is_own_host,
                    const std::vector<std::string>& allowed, const HttpRequest& request);

/// Protects whoever the browser itself signs in, through a proxy or with Basic authentication: any
/// page could write in their name. Throws ConnectError when one of another origin does that without
/// a bearer token of its own, and is not allowed to.
void check_foreign_write(const std::vector<std::string>& allowed, const HttpRequest& request);

/// Answers OPTIONS: for a preflight of an allowed origin, what it may send; for others only
/// `Allow`.
void answer_options(const std::vector<std::string>& allowed, std::string_view methods,
                    const HttpRequest& request, HttpResponse& response);

/// Adds the headers that let a page of an allowed origin read the answer. Call it before the answer
/// is made, since a stream sends its head early.
void expose_to_page(const std::vector<std::string>& allowed, const HttpRequest& request,
                    HttpResponse& response);

}  // namespace writ
