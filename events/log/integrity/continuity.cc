#include "events/log/integrity/continuity.h"

namespace writ {

std::string trouble_of_tree(Connection& connection, const TreeHead& head) {
  try {
    const Frontier stored = frontier_at(head.size, head.frontier);
    TileReader tiles(connection, head.size);
    const auto edge = tiles.compute<std::string>([&](const NodeReader& read) {
      std::string hashes;
      for (const TreeNode& peak : peaks_of(head.size.value)) hashes += bytes_of(read(peak));
      return hashes;
    });
    if (edge != head.frontier) return "the Merkle tree's edge does not match its tiles and events";
    if (stored.root() != head.root) return "the Merkle tree's root does not match its edge";
    return "";
  } catch (const CorruptLog& e) {
    return e.what();
  }
}

std::string trouble_with_checkpoint(Connection& connection, const TreeHead& head,
                                    const Checkpoint& last) {
  const std::string signed_at = std::to_string(last.size.value);
  if (head.log_id != last.log_id())
    return "the last checkpoint is of the log " + last.log_id() + ", and this is the log " +
           head.log_id;
  if (head.size < last.size)
    return "the log ends at position " + std::to_string(head.size.value) +
           ", behind the checkpoint that was signed at position " + signed_at +
           ": a restored backup or a lagging replica";
  try {
    if (root_at(connection, last.size) == last.root) return "";
  } catch (const CorruptLog& e) {
    return e.what();
  }
  return "the log up to position " + signed_at +
         " is not the one of the checkpoint that was signed there: it was rewritten";
}

std::string ContinuityGuard::check(Connection& connection, const TreeHead& head,
                                   const std::optional<Checkpoint>& last) const {
  if (!known_.log_id.empty() && head.log_id != known_.log_id)
    return "the database holds another log than before";
  const std::string known = std::to_string(known_.position.value);
  if (head.size < known_.position)
    return "the log ends at position " + std::to_string(head.size.value) + ", behind position " +
           known + " that was acknowledged: a restored backup or a lagging replica" + remedy_;
  constexpr char kLeaf[] =
      "SELECT FROM events WHERE position = $1 AND leaf_hash = decode($2, 'hex')";
  if (known_.position.value > 0 && connection.exec_params(kLeaf, {known, hex(known_.leaf)}).empty())
    return "the log has another event at position " + known +
           " than the one acknowledged: a restored backup or a lagging replica" + remedy_;
  if (std::string trouble = trouble_of_tree(connection, head); !trouble.empty()) return trouble;
  if (root_at(connection, known_.position) != known_.tree.root())
    return "the log before position " + known + " is not the one acknowledged" + remedy_;
  if (!last) return "";
  const std::string trouble = trouble_with_checkpoint(connection, head, *last);
  return trouble.empty() ? "" : trouble + kWayOn;
}

bool ContinuityGuard::follow(Connection& connection, const AppendPoint& head,
                             const std::optional<Checkpoint>& last) {
  if (head.log_id != known_.log_id || head.position < known_.position) return false;
  if (last && last->size > known_.position &&
      (last->size > head.position || root_at(connection, last->size) != last->root))
    return false;
  advance(head);
  return true;
}

}  // namespace writ
