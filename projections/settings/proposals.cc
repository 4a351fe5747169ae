#include "projections/settings/proposals.h"

#include "events/log/read/history.h"

namespace writ {
namespace {

constexpr char kListProposals[] = R"sql(
SELECT id, (data -> 'proposal')::text FROM policies
WHERE key > 'proposal/' AND key < 'proposal0' AND id < $1::bigint
  AND ($2::boolean OR data #>> '{proposal,state}' = 'PROPOSAL_STATE_OPEN')
ORDER BY id DESC LIMIT $3)sql";

constexpr char kProposalsLike[] = R"sql(
SELECT position, stream
FROM (SELECT position, stream, payload::jsonb AS stored FROM events
      WHERE stream > $1 AND stream < $1 || '~' AND version = 1 AND recorded_at > $3::timestamptz
      OFFSET 0) opened
WHERE stored #> '{proposer,principal}' = $2::jsonb #> '{proposer,principal}'
  AND stored #> '{content,changes}' = $2::jsonb #> '{content,changes}')sql";

// Only `changes` with settings repeat a record, and only `diffs` repeat a guard.
constexpr char kProposalsCopying[] = R"sql(
SELECT p.position, p.stream
FROM events e,
     (SELECT position, stream, payload::jsonb -> 'content' AS content FROM events
      WHERE stream > 'policy/proposal/' AND stream < 'policy/proposal0' AND version = 1
        AND payload IS NOT NULL OFFSET 0) p
WHERE e.position = $1::bigint AND (
  p.position = e.position OR p.position::text = e.envelope::jsonb #>> '{detail,proposal}'
  OR EXISTS (
    SELECT FROM jsonb_array_elements((p.content -> 'changes') || (p.content -> 'diffs')) one,
                concat('v1::', one #>> '{key,domain}', ':', one #>> '{key,project}') scope
    WHERE one ? 'settings' AND e.stream = 'settings/' || scope
            AND e.version::text = one ->> 'version'
       OR one @? '$.leaves[*].before.expires' AND e.stream = 'policy/guard/' || scope
            AND e.version::text = one ->> 'guardVersion'))
ORDER BY p.position)sql";

ScopeKey scope_of_proposal(std::string_view stream) {
  stream.remove_prefix(kProposalStreamPrefix.size());
  return parse_storage_key(stream.substr(0, stream.rfind(':')));
}

std::vector<ProposalId> proposal_ids(const LookupRows& rows) {
  std::vector<ProposalId> ids;
  for (const auto& row : rows)
    ids.push_back({{std::stoll(row.at(0).value())}, {row.at(1).value()}});
  return ids;
}

}  // namespace

std::vector<audit::v1::LeafChange> proposed_leaves(const std::string& payload) {
  const auto stored = parse_policy<guard::v1::StoredProposal>(payload);
  std::vector<audit::v1::LeafChange> leaves;
  for (const guard::v1::ScopeDiff& diff : stored.content().diffs()) {
    for (const audit::v1::LeafChange& leaf : diff.leaves()) {
      leaves.push_back(leaf);
      if (stored.content().diffs_size() > 1) *leaves.back().mutable_key() = diff.key();
    }
  }
  return leaves;
}

PolicyFamily proposal_family() {
  KindHistory history;
  history.readers = [](const std::string& stream) -> HistoryReaders {
    return {scope_text(scope_of_proposal(stream)), ""};
  };
  history.name = [](const std::string& stream, audit::v1::Change* change) {
    *change->mutable_key() = settings_key(scope_of_proposal(stream), "");
  };
  history.tell = [](const EventInHistory& one, audit::v1::Change* change) {
    for (auto& leaf : proposed_leaves(one.event.payload.value_or("{}")))
      *change->add_leaves() = std::move(leaf);
  };
  return {std::string(kProposalStreamPrefix),
          {kProposalOpened, kProposalApproved, kProposalApplied, kProposalRejected},
          history};
}

std::vector<guard::v1::Proposal> list_proposal_rows(Connection& connection, std::uint64_t before,
                                                    bool all, std::size_t limit) {
  std::vector<guard::v1::Proposal> proposals;
  for (const pqxx::row& row : connection.exec_params(
           kListProposals, {std::to_string(before), all ? "t" : "f", std::to_string(limit)})) {
    proposals.push_back(parse_policy<guard::v1::Proposal>(row[1].c_str()));
    proposals.back().set_number(row[0].as<std::uint64_t>());
  }
  return proposals;
}

std::vector<ProposalId> proposals_like(Reader& reader, const ScopeKey& scope,
                                       const std::string& payload, Timestamp opened_since) {
  return proposal_ids(reader.query(
      kProposalsLike, {proposal_prefix(scope), payload, format_timestamp(opened_since)}));
}

std::vector<ProposalId> proposals_copying(Reader& reader, Position position) {
  return proposal_ids(reader.query(kProposalsCopying, {std::to_string(position.value)}));
}

}  // namespace writ
