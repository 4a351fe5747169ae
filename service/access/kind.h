#pragma once

#include <functional>
#include <string>
#include <vector>

#include "events/log/write/sequencer.h"
#include "service/rpc/caller.h"
#include "writ/identity/v1/access.pb.h"

namespace writ {

/// One atomic command about access. Its parts apply in this order.
struct AccessCommand {
  std::vector<identity::v1::Principal> in_file = {};  ///< Entries of a token file, to record.
  std::vector<std::string> left_file = {};            ///< Ids of entries that were removed from it.
  std::vector<identity::v1::AccessChange> changes = {};
  std::string restore_event = {};  ///< kAccessSuspended, kAccessConfirmed or "".

  Caller caller = {};
  /// The caller has the database's credentials, not grants, and may remove the last admin.
  bool by_operator = false;
  std::string issuer = {};  ///< Of OIDC. Without one, groups and people cannot act as admins.
  /// Throws ConnectError for a change that needs approval or exceeds a limit. May be empty.
  std::function<void(const identity::v1::AccessChange&, Reader&)> check = {};
};

StreamKind access_kind();

/// Runs `access` with the reason, idempotency key and deadline of `command`. Throws ConnectError,
/// and what Sequencer::submit throws.
Accepted submit_access(Sequencer& sequencer, AccessCommand access, Command command);

/// Stages the events that record these entries of a token file. A revoked one stays revoked.
void record_file_tokens(Reader& reader, const std::vector<identity::v1::Principal>& entries);

}  // namespace writ
