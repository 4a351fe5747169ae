#include "service/rpc/compression.h"

#include <algorithm>
#include <string>

#include "service/http/message/head.h"
#include "service/rpc/error.h"
#include "service/rpc/wire.h"

namespace writ {
namespace {

constexpr std::size_t kLeastCompressed = 1024;

}  // namespace

bool is_gzip(std::string_view encoding) {
  if (encoding.empty() || equals_ignore_case(encoding, "identity")) return false;
  if (equals_ignore_case(encoding, "gzip")) return true;
  throw ConnectError(Code::kUnimplemented, "unknown compression \"" + std::string(encoding) +
                                               "\": supported encodings are gzip, identity");
}

bool accepts_gzip(std::string_view list) {
  while (!list.empty()) {
    const std::size_t comma = std::min(list.find(','), list.size());
    const MediaType coding = parse_media_type(list.substr(0, comma));
    if (coding.type == "gzip") {
      return coding.parameters.empty() ||
             coding.parameters.find_first_of("123456789") != std::string::npos;
    }
    list.remove_prefix(std::min(comma + 1, list.size()));
  }
  return false;
}

bool worth_compressing(std::size_t size) { return size > kLeastCompressed; }

}  // namespace writ
