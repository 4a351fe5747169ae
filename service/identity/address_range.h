#pragma once

#include <string_view>

#include "schema/text/ip_address.h"

namespace writ {

/// A range of addresses with a common prefix, e.g. 10.1.0.0/16, or a single one. An IPv4 address
/// and its form in IPv6 (::ffff:10.1.2.3) are the same.
class AddressRange {
 public:
  /// Reads `10.1.2.3`, `10.1.0.0/16`, `fd00::1` or `fd00::/8`. Throws std::invalid_argument for
  /// anything else, including host names.
  static AddressRange parse(std::string_view text);

  /// Whether the range contains an address, given without port and brackets. False for an invalid
  /// one.
  bool contains(std::string_view address) const;

 private:
  Cidr range_;  // IPv6
};

}  // namespace writ
