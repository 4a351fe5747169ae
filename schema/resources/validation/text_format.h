#pragma once

#include <string_view>

namespace writ {

/// Says whether a text has a format.
using TextFormat = bool (*)(std::string_view text);

/// The check for a `format` of a schema's strings: byte, cidr, date, date-time, email, hostname,
/// ipv4, ipv6, uri, uuid, uuid3, uuid4, uuid5. Null for all others. Kubernetes ignores unknown
/// formats; of those it knows, this ignores bsonobjectid, creditcard, duration, hexcolor, isbn,
/// mac, password, rgbcolor and ssn.
TextFormat find_text_format(std::string_view name);

}  // namespace writ
