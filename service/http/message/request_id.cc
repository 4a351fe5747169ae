#include "service/http/message/request_id.h"

#include <algorithm>
#include <cstdint>
#include <random>

namespace writ {
namespace {

constexpr std::size_t kLongestId = 128;

std::string make_id() {
  // Ids need to be distinct, not secret.
  thread_local std::mt19937_64 random{[] {
    std::random_device seed;
    return (std::uint64_t{seed()} << 32) | seed();
  }()};
  constexpr std::string_view kHex = "0123456789abcdef";
  std::string id(32, '0');
  for (std::size_t half = 0; half < 2; ++half) {
    std::uint64_t bits = random();
    for (std::size_t i = 0; i < 16; ++i, bits >>= 4) id[half * 16 + i] = kHex[bits & 15];
  }
  return id;
}

// Lower-case hexadecimal digits, not all of them 0.
bool is_trace_field(std::string_view text) {
  return text.find_first_not_of("0123456789abcdef") == text.npos &&
         text.find_first_not_of('0') != text.npos;
}

}  // namespace

std::string request_id_for(std::string_view sent) {
  const bool usable =
      !sent.empty() && sent.size() <= kLongestId &&
      std::all_of(sent.begin(), sent.end(), [](char c) { return c >= 0x20 && c < 0x7f; });
  return usable ? std::string(sent) : make_id();
}

std::string_view trace_id_of(std::string_view traceparent) {
  // version - trace id - parent id - flags; later versions may add more after another dash.
  constexpr std::size_t kSize = 55;
  const std::string_view version = traceparent.substr(0, 2);
  const bool whole = traceparent.size() == kSize ||
                     (traceparent.size() > kSize && version != "00" && traceparent[kSize] == '-');
  if (!whole || version == "ff" || traceparent[2] != '-' || traceparent[35] != '-' ||
      traceparent[52] != '-') {
    return {};
  }
  const std::string_view trace = traceparent.substr(3, 32);
  return is_trace_field(trace) && is_trace_field(traceparent.substr(36, 16)) ? trace : "";
}

}  // namespace writ
