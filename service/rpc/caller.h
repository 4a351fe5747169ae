#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "schema/settings/scope.h"

namespace writ {

/// A caller's rights. Each role includes the rights of the roles before it.
/// service/identity/method_access.h says which role each method needs.
enum class Role : std::uint8_t {
  kViewer,   ///< Reads settings.
  kAuditor,  ///< Also history and proofs.
  kEditor,   ///< Also writes.
  kAdmin,    ///< Also rebuilds, erases, defines.
};

std::string_view role_name(Role role);
/// The role with that name; nothing when there is none.
std::optional<Role> parse_role(std::string_view name);

/// Where a role applies: everywhere; in a domain or a project, for settings; or in a namespace, for
/// resources; and always in everything below.
class RoleScope {
 public:
  static RoleScope everywhere() { return RoleScope({}, ""); }
  /// Reads `*`, `domain`, `domain/project` or `ns:namespace`. Throws std::invalid_argument for
  /// anything else.
  static RoleScope parse(std::string_view text);

  /// Whether `key` is this scope or one below it.
  bool covers(const ScopeKey& key) const;
  /// The same for a namespace; "" stands for all namespaces, and for objects in none.
  bool covers_namespace(std::string_view name_space) const;
  /// The same for another whole scope.
  bool covers(const RoleScope& other) const;
  /// As `parse` reads it.
  std::string text() const;

 private:
  RoleScope(ScopeKey key, std::string name_space)
      : key_(std::move(key)), namespace_(std::move(name_space)) {}
  ScopeKey key_;
  std::string namespace_;
};

/// The sender of a request. By default a caller without rights.
struct Caller {
  std::string name;  ///< The actor that the log names.
  Role role = Role::kViewer;
  std::vector<RoleScope> scopes;     ///< Where the role is held; none: nowhere.
  std::string instance = "default";  ///< Of resources: others are not seen.

  /// Whether the caller has the role `needed` on `key`.
  bool may(Role needed, const ScopeKey& key) const;
  bool may(Role needed, const RoleScope& scope) const;
  /// The same for resources of a namespace, see RoleScope.
  bool may_in_namespace(Role needed, std::string_view name_space) const;
};

/// Every caller of a server without authentication: `anonymous`, with all rights.
Caller anonymous_caller();

}  // namespace writ
