#include "service/http/message/etag.h"

#include <openssl/sha.h>

#include <array>

#include "schema/text/hex.h"

namespace writ {

bool set_etag(const RequestHead& request, std::string_view body, HttpResponse& response) {
  std::array<unsigned char, SHA256_DIGEST_LENGTH> digest{};
  SHA256(reinterpret_cast<const unsigned char*>(body.data()), body.size(), digest.data());
  const std::string tag =
      '"' + hex(std::string_view(reinterpret_cast<const char*>(digest.data()), 16)) + '"';
  response.set_header("ETag", "W/" + tag);
  const std::string_view known = request.field("If-None-Match");
  if (known != "*" && known.find(tag) == std::string_view::npos) return false;
  response.status = 304;
  return true;
}

}  // namespace writ
