#pragma once

#include "events/log/command.h"

namespace writ {

/// An operator's statements about restores. The names are frozen.
inline constexpr char kAccessStream[] = "policy/access";
/// The log was restored, although no checkpoint showed it.
inline constexpr char kAccessSuspended[] = "access.suspended";
inline constexpr char kAccessConfirmed[] = "access.confirmed";

/// A restore may have lost revocations, so what predates it is suspended until it is confirmed.
struct RestoreState {
  Position restored = {};   ///< The last `log.accepted` or `access.suspended`; 0 if none.
  Position confirmed = {};  ///< The last `access.confirmed`; 0 if none.
  Timestamp restored_at = {}, confirmed_at = {};

  bool pending() const { return restored > confirmed; }
};

/// As of the position `at`; 0 is now.
RestoreState read_restore_state(Connection& connection, Position at = {});
/// The same inside a decision. Runs a query, and so takes the head lock.
RestoreState read_restore_state(Reader& reader);

}  // namespace writ
