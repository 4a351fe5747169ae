#include "events/log/write/unknown_outcome.h"

#include <thread>

#include "events/log/read/history.h"

namespace writ {
namespace {

bool fence_and_find(const Batch& batch, const std::string& conninfo) {
  Connection connection(conninfo);
  connection.exec(std::string(kByIndex) + kNewEpoch);
  connection.exec("COMMIT");
  if (read_head(connection).log_id != batch.before().log_id)
    throw CorruptLog("another log is in the place of ours");
  const std::vector<std::string>& ours = batch.command_ids();
  if (ours.empty())
    return !connection
                .exec_params("SELECT FROM commands WHERE command_id = $1::uuid",
                             {batch.remembered_ids().front()})
                .empty();
  const std::int64_t first = batch.first_position().value;
  const pqxx::result rows = connection.exec_params(
      "SELECT command_id::text FROM events WHERE position BETWEEN $1 AND $2 ORDER BY position",
      {std::to_string(first), std::to_string(first + static_cast<std::int64_t>(ours.size()) - 1)});
  if (rows.empty() || rows[0][0].c_str() != ours.front()) return false;
  for (std::size_t i = 0; i < ours.size(); ++i)
    if (i >= rows.size() || rows[static_cast<pqxx::result::size_type>(i)][0].c_str() != ours[i])
      throw CorruptLog("a batch is in the log in part");
  return true;
}

}  // namespace

bool was_committed(const Batch& batch, const std::string& conninfo,
                   std::chrono::milliseconds timeout) {
  const auto deadline = std::chrono::steady_clock::now() + timeout;
  for (;;) {
    try {
      return fence_and_find(batch, conninfo);
    } catch (const StorageUnavailable&) {
    } catch (const StorageError&) {  // the dying backend still holds the lock
    }
    if (std::chrono::steady_clock::now() >= deadline)
      throw OutcomeUnknown(
          "the database was lost while the change was being recorded; it is recorded whole or not "
          "at all. "
          "Retry with the same Idempotency-Key, or read before retrying");
    std::this_thread::sleep_for(std::chrono::milliseconds(100));
  }
}

}  // namespace writ
