#include "service/console/service.h"

#include <algorithm>
#include <map>
#include <stdexcept>

#include "events/sha256.h"
#include "schema/text/hex.h"
#include "service/console/pages.h"
#include "service/http/message/gzip.h"
#include "service/rpc/compression.h"

namespace writ {
namespace {

constexpr std::string_view kStartPage = "index.html";
/// In the start page, this stands for the relative path from its address to `/console/`.
constexpr std::string_view kRoot = "%ROOT%";
constexpr int kBestCompression = 6;

/// Only our own files may run or be shown, and no other site may frame them.
constexpr const char* kContentPolicy =
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; "
    "base-uri 'none'; form-action 'none'; frame-ancestors 'none'; "
    "require-trusted-types-for 'script'; trusted-types 'none'";

struct Asset {
  std::string type, text, packed, tag;
};

std::string type_of(std::string_view name) {
  static const std::map<std::string_view, const char*> types = {
      {"html", "text/html; charset=utf-8"},
      {"css", "text/css; charset=utf-8"},
      {"js", "text/javascript; charset=utf-8"},
      {"svg", "image/svg+xml"},
  };
  const auto found = types.find(name.substr(name.rfind('.') + 1));
  if (found == types.end()) throw std::logic_error("unknown type of file: " + std::string(name));
  return found->second;
}

Asset make_asset(std::string_view name, std::string text) {
  Asset asset{type_of(name), std::move(text), "", ""};
  asset.packed = gzip(asset.text, kBestCompression);
  // A weak tag, because it stands for both the plain and the compressed form.
  asset.tag = "W/\"" + hex(sha256(asset.text)).substr(0, 32) + "\"";
  return asset;
}

/// The start page for an address at this depth.
Asset start_page(std::string text, std::size_t depth) {
  std::string up;
  for (std::size_t i = 0; i < depth; ++i) up += "../";
  for (std::size_t at = 0; (at = text.find(kRoot, at)) != std::string::npos;)
    text.replace(at, kRoot.size(), up);
  return make_asset(kStartPage, std::move(text));
}

void answer(const Asset& asset, const HttpRequest& request, HttpResponse& response) {
  response.set_header("Content-Security-Policy", kContentPolicy);
  response.set_header("X-Content-Type-Options", "nosniff");
  response.set_header("Referrer-Policy", "no-referrer");
  response.set_header("Cross-Origin-Opener-Policy", "same-origin");
  response.set_header("Cache-Control", "no-cache");
  response.set_header("Vary", "Accept-Encoding");
  response.set_header("ETag", asset.tag);
  if (request.head.field("If-None-Match").find(asset.tag) != std::string_view::npos) {
    response.status = 304;
    return;
  }
  response.content_type = asset.type;
  const bool packed = accepts_gzip(request.head.field("Accept-Encoding"));
  if (packed) response.set_header("Content-Encoding", "gzip");
  response.body = packed ? asset.packed : asset.text;
}

void redirect(const char* where, HttpResponse& response) {
  response.status = 302;
  response.set_header("Location", where);
}

/// The deepest address: `resources/TYPE/NAMESPACE/NAME`, and one more for a final slash.
constexpr std::size_t kDeepest = 4;

}  // namespace

void register_console(Router& router) {
  std::map<std::string, Asset, std::less<>> assets;
  std::vector<Asset> start;
  for (const ConsolePage& page : console_pages()) {
    if (page.name != kStartPage) {
      assets.emplace(page.name, make_asset(page.name, std::string(page.text)));
      continue;
    }
    for (std::size_t depth = 0; depth <= kDeepest; ++depth)
      start.push_back(start_page(std::string(page.text), depth));
  }
  // Every other address is a screen; the start page shows it.
  router.get_below("/console/",
                   [assets = std::move(assets), start = std::move(start)](
                       const HttpRequest& request, std::string_view path, HttpResponse& response) {
                     if (const auto found = assets.find(path); found != assets.end())
                       return answer(found->second, request, response);
                     const auto depth = static_cast<std::size_t>(std::ranges::count(path, '/'));
                     answer(start[std::min(depth, kDeepest)], request, response);
                   });
  router.get("/console",
             [](const HttpRequest&, HttpResponse& response) { redirect("/console/", response); });
  router.get("/", [](const HttpRequest& request, HttpResponse& response) {
    response.set_header("Vary", "Accept");
    if (request.head.field("Accept").find("text/html") != std::string_view::npos)
      return redirect("console/", response);
    response.status = 404;
    response.content_type = "text/plain; charset=utf-8";
    response.body = "there is nothing at this path; the console is at /console/\n";
  });
}

}  // namespace writ
