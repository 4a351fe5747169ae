#pragma once

#include <optional>

#include "projections/settings/proposals.h"
#include "service/rpc/error.h"
#include "service/settings/change_set.h"

namespace writ {

inline constexpr char kProposalKind[] = "proposal";

struct ProposalCommand {
  enum class Action { kOpen, kApprove, kReject, kCheck };
  Action action = Action::kOpen;
  ProposalId id = {};  ///< Not for kOpen.
  guard::v1::ProposalContent content = {};
  ChangeSet set = {};        ///< The content's changes, bound to the request.
  std::string comment = {};  ///< The reason of a review; `set` has that of the proposal.
};

/// What an approval would find now.
struct ProposalCheck {
  ChangePlan plan;
  std::optional<ConnectError> stale = {};  ///< Why there is no plan.
};

/// Decides ProposalCommands. A rejection holds a ConnectError or, instead of a duplicate, the
/// ProposalId of the same open proposal. kCheck appends nothing: its rejection holds a
/// ProposalCheck.
StreamKind proposal_kind();

/// Makes an erasure also close and erase the proposals that hold a copy of the content.
StreamKind following_proposals(StreamKind erasure);

/// An open proposal expires without an event.
guard::v1::ProposalState state_at(const guard::v1::Proposal& proposal, Timestamp now);

/// The admin roles that approving a change of access needs, with its differences.
ChangePlan describe_access(const identity::v1::AccessChange& change);

/// Throws permission_denied unless `caller` may approve the proposal, whose plan this is.
void require_approver(const guard::v1::StoredProposal& stored, const ChangePlan& plan,
                      const Caller& caller);

}  // namespace writ
