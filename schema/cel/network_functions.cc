#include <arpa/inet.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdint>
#include <optional>
#include <string>

#include "schema/cel/function.h"

namespace writ::cel {
namespace {

using Text = std::string_view;

struct Address {
  std::array<std::uint8_t, 16> bytes{};
  unsigned size = 0;  ///< 4 or 16

  bool is_v4() const { return size == 4; }
  std::string text() const {
    std::array<char, INET6_ADDRSTRLEN> room{};
    return inet_ntop(is_v4() ? AF_INET : AF_INET6, bytes.data(), room.data(), room.size());
  }
  bool starts_with(std::initializer_list<std::uint8_t> prefix) const {
    return std::ranges::equal(prefix, std::span(bytes).first(prefix.size()));
  }
  bool operator==(const Address&) const = default;
};

struct Network {
  Address address;
  unsigned bits = 0;
};

/// An IPv4 address inside an IPv6 one is refused, as in Kubernetes.
std::optional<Address> parse_address(Text text, Evaluation& evaluation) {
  evaluation.charge(10);
  Address address;
  if (text.size() >= INET6_ADDRSTRLEN) return std::nullopt;
  const std::string copy(text);
  if (copy.find('\0') != std::string::npos) return std::nullopt;
  if (inet_pton(AF_INET, copy.c_str(), address.bytes.data()) == 1) {
    address.size = 4;
    return address;
  }
  if (inet_pton(AF_INET6, copy.c_str(), address.bytes.data()) != 1 ||
      address.starts_with({0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xFF, 0xFF}))
    return std::nullopt;
  address.size = 16;
  return address;
}

std::optional<Network> parse_network(Text text, Evaluation& evaluation) {
  const std::size_t slash = text.find('/');
  if (slash == Text::npos) return std::nullopt;
  const auto address = parse_address(text.substr(0, slash), evaluation);
  const Text bits = text.substr(slash + 1);
  Network network;
  const auto [end, error] = std::from_chars(bits.data(), bits.data() + bits.size(), network.bits);
  if (!address || error != std::errc() || end != bits.data() + bits.size() ||
      (bits.size() > 1 && bits.front() == '0') || network.bits > address->size * 8)
    return std::nullopt;
  network.address = *address;
  return network;
}

/// The same with zeros after the first bits.
Address masked(Address address, unsigned bits) {
  for (unsigned i = 0; i < address.size; ++i, bits -= std::min(bits, 8U))
    if (bits < 8) address.bytes[i] &= static_cast<std::uint8_t>(0xFF00U >> bits);
  return address;
}

bool contains(const Network& network, const Address& address) {
  return masked(network.address, network.bits) == masked(address, network.bits);
}

Value value_of(const Address& address, Evaluation& evaluation) {
  return Checked{Kind::kIp, evaluation.make_text(address.text())};
}
Value value_of(const Network& network, Evaluation& evaluation) {
  return Checked{Kind::kCidr,
                 evaluation.make_text(network.address.text() + "/" + std::to_string(network.bits))};
}

Text text_of(const Value& value) {
  const Checked* const checked = value.as<Checked>();
  return checked == nullptr ? value.get<Text>() : checked->text;
}

constexpr Error kNoAddress{"the text is not an IP address"};
constexpr Error kNoNetwork{"the text is not a network such as 10.0.0.0/8"};

Value read_ip(const Value* a, Evaluation& evaluation) {
  const auto address = parse_address(a[0].get<Text>(), evaluation);
  return address ? value_of(*address, evaluation) : Value(kNoAddress);
}

Value read_cidr(const Value* a, Evaluation& evaluation) {
  const auto network = parse_network(a[0].get<Text>(), evaluation);
  return network ? value_of(*network, evaluation) : Value(kNoNetwork);
}

Value is_canonical(const Value* a, Evaluation& evaluation) {
  const auto address = parse_address(a[0].get<Text>(), evaluation);
  return address ? Value(address->text() == a[0].get<Text>()) : Value(kNoAddress);
}

bool is_unspecified(const Address& ip) { return ip == Address{{}, ip.size}; }
bool is_loopback(const Address& ip) { return ip.is_v4() ? ip.bytes[0] == 127 : ip.text() == "::1"; }
bool is_link_local_multicast(const Address& ip) {
  return ip.is_v4() ? ip.starts_with({224, 0, 0}) : ip.bytes[0] == 0xFF && (ip.bytes[1] & 0xF) == 2;
}
bool is_link_local_unicast(const Address& ip) {
  return ip.is_v4() ? ip.starts_with({169, 254})
                    : ip.bytes[0] == 0xFE && (ip.bytes[1] & 0xC0) == 0x80;
}
bool is_global_unicast(const Address& ip) {
  const bool multicast = ip.is_v4() ? (ip.bytes[0] & 0xF0) == 224 : ip.bytes[0] == 0xFF;
  return !multicast && !is_unspecified(ip) && !is_loopback(ip) && !is_link_local_unicast(ip) &&
         !(ip.is_v4() && ip.starts_with({255, 255, 255, 255}));
}

template <bool (*test)(const Address&)>
Value is(const Value* a, Evaluation& evaluation) {
  return test(*parse_address(a[0].get<Checked>().text, evaluation));
}

Value contains_ip(const Value* a, Evaluation& evaluation) {
  const auto address = parse_address(text_of(a[1]), evaluation);
  if (!address) return kNoAddress;
  return contains(*parse_network(a[0].get<Checked>().text, evaluation), *address);
}

Value contains_cidr(const Value* a, Evaluation& evaluation) {
  const Network outer = *parse_network(a[0].get<Checked>().text, evaluation);
  const auto inner = parse_network(text_of(a[1]), evaluation);
  if (!inner) return kNoNetwork;
  return inner->bits >= outer.bits && contains(outer, inner->address);
}

Value checked_text(const Value* a, Evaluation&) { return a[0].get<Checked>().text; }

constexpr std::array kNetworkFunctions = std::to_array<Function>({
    {"ip", "s", read_ip},
    {"isIP", "s",
     [](const Value* a, Evaluation& evaluation) -> Value {
       return parse_address(a[0].get<Text>(), evaluation).has_value();
     }},
    {"ip.isCanonical", "s", is_canonical},
    {"string", "n", checked_text},
    {".family", "n",
     [](const Value* a, Evaluation& evaluation) -> Value {
       return std::int64_t{parse_address(a[0].get<Checked>().text, evaluation)->is_v4() ? 4 : 6};
     }},
    {".isUnspecified", "n", is<is_unspecified>},
    {".isLoopback", "n", is<is_loopback>},
    {".isLinkLocalMulticast", "n", is<is_link_local_multicast>},
    {".isLinkLocalUnicast", "n", is<is_link_local_unicast>},
    {".isGlobalUnicast", "n", is<is_global_unicast>},
    {"cidr", "s", read_cidr},
    {"isCIDR", "s",
     [](const Value* a, Evaluation& evaluation) -> Value {
       return parse_network(a[0].get<Text>(), evaluation).has_value();
     }},
    {"string", "c", checked_text},
    {".containsIP", "cn", contains_ip},
    {".containsIP", "cs", contains_ip},
    {".containsCIDR", "cc", contains_cidr},
    {".containsCIDR", "cs", contains_cidr},
    {".ip", "c",
     [](const Value* a, Evaluation& evaluation) {
       return value_of(parse_network(a[0].get<Checked>().text, evaluation)->address, evaluation);
     }},
    {".masked", "c",
     [](const Value* a, Evaluation& evaluation) {
       Network network = *parse_network(a[0].get<Checked>().text, evaluation);
       network.address = masked(network.address, network.bits);
       return value_of(network, evaluation);
     }},
    {".prefixLength", "c",
     [](const Value* a, Evaluation& evaluation) -> Value {
       return std::int64_t{parse_network(a[0].get<Checked>().text, evaluation)->bits};
     }},
});

}  // namespace

std::span<const Function> network_functions() { return kNetworkFunctions; }

}  // namespace writ::cel
