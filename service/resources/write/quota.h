#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "service/resources/definitions.h"

namespace writ {

/// A total that has a limit, and what a write does to it.
struct Quota {
  std::string kind;    ///< As `qualified_kind` gives it; "" for all kinds.
  bool bytes = false;  ///< Else objects.
  std::int64_t limit = 0;
  std::int64_t grows = 0;      ///< By this write.
  std::int64_t used = 0;       ///< Before it.
  std::int64_t allowance = 0;  ///< By which this write may exceed the limit.

  std::int64_t excess() const { return used + grows - allowance - limit; }
  bool covers(const std::string& of_kind) const { return kind.empty() || kind == of_kind; }
};

/// The quotas that a write raises.
struct Quotas {
  std::vector<Quota> all;

  bool are_met() const;
  /// Whether a quota that covers this kind is exceeded.
  bool lack_room_for(const std::string& kind) const;
  /// Counts `objects` more objects of this kind and size; negative for fewer.
  void add(const std::string& kind, std::int64_t bytes, std::int64_t objects);
  /// Throws ResourceError unless all are met. `why` is added to its message.
  void require(const std::string& why) const;
};

/// `Note.personal.example`
std::string qualified_kind(const ResourceType& type);
/// Of a key that begins with INSTANCE/TYPE; "" for an unknown type.
std::string qualified_kind(const Definitions& definitions, std::string_view key);

}  // namespace writ
