#pragma once

#include <string>
#include <string_view>

namespace writ {

/// Names one type of resources. Each version of a group is a type of its own.
struct ResourceType {
  std::string group;    ///< `personal.example`
  std::string version;  ///< `v1alpha1`
  std::string kind;     ///< `Note`
  std::string plural;   ///< `notes`

  /// `apiVersion` in its objects: `personal.example/v1alpha1`.
  std::string api_version() const { return group.empty() ? version : group + "/" + version; }
  /// Its name in the log and for the audit commands: `notes.v1alpha1.personal.example`.
  std::string id() const { return plural + "." + version + "." + (group.empty() ? "core" : group); }
};

}  // namespace writ
