#include "schema/text/ip_address.h"

#include <arpa/inet.h>

#include <algorithm>
#include <charconv>

namespace writ {

std::optional<IpAddress> IpAddress::parse(std::string_view text) {
  if (text.size() >= INET6_ADDRSTRLEN || text.find('\0') != std::string_view::npos)
    return std::nullopt;
  IpAddress address;
  address.size = text.find(':') == std::string_view::npos ? 4 : 16;
  if (inet_pton(address.is_v4() ? AF_INET : AF_INET6, std::string(text).c_str(),
                address.bytes.data()) != 1)
    return std::nullopt;
  return address;
}

std::string IpAddress::text() const {
  std::array<char, INET6_ADDRSTRLEN> buffer{};
  return inet_ntop(is_v4() ? AF_INET : AF_INET6, bytes.data(), buffer.data(), buffer.size());
}

bool IpAddress::starts_with(std::initializer_list<std::uint8_t> prefix) const {
  return std::equal(prefix.begin(), prefix.end(), bytes.begin());
}

IpAddress IpAddress::masked(unsigned bits) const {
  IpAddress result = *this;
  for (unsigned i = 0; i < size; ++i, bits -= std::min(bits, 8U))
    if (bits < 8) result.bytes[i] &= static_cast<std::uint8_t>(0xFF00U >> bits);
  return result;
}

std::optional<Cidr> Cidr::parse(std::string_view text) {
  const std::size_t slash = text.find('/');
  const auto first = IpAddress::parse(text.substr(0, slash));
  if (!first || slash == std::string_view::npos) return std::nullopt;
  Cidr cidr{*first};
  const char* const end = text.data() + text.size();
  const auto read = std::from_chars(text.data() + slash + 1, end, cidr.bits);
  if (read.ec != std::errc() || read.ptr != end || cidr.bits > first->size * 8) return std::nullopt;
  return cidr;
}

}  // namespace writ
