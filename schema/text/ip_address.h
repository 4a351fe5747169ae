#pragma once

#include <array>
#include <cstdint>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>

namespace writ {

struct IpAddress {
  std::array<std::uint8_t, 16> bytes{};
  unsigned size = 0;  ///< 4 or 16.

  static std::optional<IpAddress> parse(std::string_view text);

  bool is_v4() const { return size == 4; }
  std::string text() const;
  bool starts_with(std::initializer_list<std::uint8_t> prefix) const;
  /// With zeros after the first `bits`.
  IpAddress masked(unsigned bits) const;
  bool operator==(const IpAddress&) const = default;
};

/// An address and a prefix length, such as 10.1.0.0/16. Host bits may be set.
struct Cidr {
  IpAddress address;
  unsigned bits = 0;

  static std::optional<Cidr> parse(std::string_view text);

  /// False for an address of the other family.
  bool contains(const IpAddress& other) const { return address.masked(bits) == other.masked(bits); }
};

}  // namespace writ
