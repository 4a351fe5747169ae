#pragma once

#include <string>
#include <vector>

#include "projections/settings/guards.h"
#include "writ/guard/v1/proposal.pb.h"

// A proposal's stream is named by the narrowest scope that contains all that it changes.

namespace writ {

// All frozen.
inline constexpr char kProposalOpened[] = "proposal.opened";
inline constexpr char kProposalApproved[] = "proposal.approved";
inline constexpr char kProposalApplied[] = "proposal.applied";
inline constexpr char kProposalRejected[] = "proposal.rejected";

PolicyFamily proposal_family();

/// What the payload of a proposal's event proposes; nothing after its first.
std::vector<audit::v1::LeafChange> proposed_leaves(const std::string& payload);

/// Proposals with numbers below `before`, newest first. Without `all`, only the open ones, which
/// may have expired.
std::vector<guard::v1::Proposal> list_proposal_rows(Connection& connection, std::uint64_t before,
                                                    bool all, std::size_t limit);

struct ProposalId {
  Position number;
  StreamName stream;
};

/// The unexpired proposals for `scope` with the proposer and the changes of this payload. Reads the
/// log, like the next.
std::vector<ProposalId> proposals_like(Reader& reader, const ScopeKey& scope,
                                       const std::string& payload, Timestamp opened_since);

/// The proposals that hold a copy of the content at `position`: the one that wrote it, those based
/// on it, or the one that it opened.
std::vector<ProposalId> proposals_copying(Reader& reader, Position position);

}  // namespace writ
