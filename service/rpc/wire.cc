#include "service/rpc/wire.h"

#include <algorithm>

#include "service/http/message/head.h"

namespace writ {

MediaType parse_media_type(std::string_view text) {
  const std::size_t end = std::min(text.find(';'), text.size());
  const auto lowered = [](std::string_view part) {
    std::string out(trim_blanks(part));
    for (char& c : out) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
    return out;
  };
  return {lowered(text.substr(0, end)), lowered(text.substr(std::min(end + 1, text.size())))};
}

std::optional<Wire> parse_wire(std::string_view content_type) {
  const MediaType media = parse_media_type(content_type);
  constexpr std::string_view kPrefix = "application/";
  if (!media.type.starts_with(kPrefix)) return std::nullopt;
  std::string_view name = std::string_view(media.type).substr(kPrefix.size());

  Wire wire;
  wire.content_type = media.type;
  const bool utf8 = media.parameters == "charset=utf-8" || media.parameters == "charset=\"utf-8\"";
  if (!media.parameters.empty() && !(name == "json" && utf8)) return std::nullopt;
  const std::size_t plus = name.find('+');
  const std::string_view codec = plus == name.npos ? "" : name.substr(plus + 1);
  const std::string_view base = name.substr(0, plus);
  if (codec == "json" || name == "json") {
    wire.codec = Codec::kJson;
  } else if (!codec.empty() && codec != "proto") {
    return std::nullopt;
  }
  if (name == "json" || name == "proto") return wire;
  if (base == "connect") {
    wire.protocol = Protocol::kConnectStream;
    return codec.empty() ? std::nullopt : std::optional(wire);
  }
  wire.protocol = base == "grpc" ? Protocol::kGrpc : Protocol::kGrpcWeb;
  wire.text = base == "grpc-web-text";
  return base == "grpc" || base == "grpc-web" || wire.text ? std::optional(wire) : std::nullopt;
}

}  // namespace writ
