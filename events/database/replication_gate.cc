#include "events/database/replication_gate.h"

#include <algorithm>
#include <map>
#include <mutex>
#include <utility>

namespace writ {
namespace {

constexpr std::chrono::seconds kBarrierTimeout{2};
constexpr std::chrono::milliseconds kBarrierBackoff{100};
constexpr std::size_t kMaxBarrierRequests = 4096;

NotReplicated unconfirmed(const std::string& cause) {
  return NotReplicated("no synchronous standby confirmed the latest commit: " + cause);
}

}  // namespace

struct ReplicationGate::Request : SharedQueries::Question {
  bool unconditional = false;
};

std::shared_ptr<ReplicationGate> ReplicationGate::of(const std::string& conninfo,
                                                     const std::string& server_id) {
  static std::mutex mutex;
  static std::map<std::string, std::weak_ptr<ReplicationGate>> gates;
  const std::scoped_lock lock(mutex);
  std::erase_if(gates, [](const auto& one) { return one.second.expired(); });
  std::weak_ptr<ReplicationGate>& shared = gates[conninfo + server_id];
  std::shared_ptr<ReplicationGate> gate = shared.lock();
  if (!gate) shared = gate = std::make_shared<ReplicationGate>(conninfo, server_id);
  return gate;
}

ReplicationGate::ReplicationGate(std::string conninfo, std::string server_id)
    : conninfo_(std::move(conninfo)),
      server_id_(std::move(server_id)),
      barriers_(1, kMaxBarrierRequests,
                [this](const auto& requests, auto) { run_barrier(requests); }) {}

void ReplicationGate::await(std::int64_t head) {
  if (head > confirmed_) ask(head == kEveryCommit);
}

void ReplicationGate::advance(std::int64_t head) {
  std::int64_t known = confirmed_;
  while (known < head && !confirmed_.compare_exchange_weak(known, head)) {
  }
}

void ReplicationGate::ask(bool unconditional) {
  const auto request = std::make_shared<Request>();
  request->unconditional = unconditional;
  // It waits for at most two barriers, each with a deadline.
  barriers_.ask(request, SharedQueries::Clock::time_point::max());
}

void ReplicationGate::run_barrier(const SharedQueries::Questions& requests) {
  // Callers that queued behind a failed barrier do not wait for a second timeout.
  if (SharedQueries::Clock::now() < retry_at_) throw unconfirmed("the last barrier failed");
  std::unique_ptr<Connection> connection = std::move(connection_);  // discarded on failure
  if (!connection || !connection->usable()) {
    connection = std::make_unique<Connection>(conninfo_, Replication::kIgnored);
    // Another server may have other events at the same positions.
    if (connection->server_id() != server_id_)
      throw ConnectionLost("another server has become the primary");
    connection->exec("SET default_transaction_read_only = off; SET enable_seqscan = off");
    connection->set_timeout(kBarrierTimeout);
    connection->prepare("barrier",
                        std::string("SELECT replication_barrier($1), ") + kHasSynchronousStandbys);
  }
  const bool unconditional = std::ranges::any_of(requests, [](const auto& request) {
    return static_cast<const Request&>(*request).unconditional;
  });
  std::int64_t known = confirmed_;
  pqxx::result rows;
  try {
    rows = connection->exec_prepared("barrier", unconditional ? std::int64_t{-1} : known);
  } catch (const std::runtime_error& error) {
    retry_at_ = SharedQueries::Clock::now() + kBarrierBackoff;
    throw unconfirmed(error.what());
  }
  if (connection->warned() && rows[0][1].as<bool>())
    throw unconfirmed("the barrier ended with a warning");
  // This lowers it after a restore.
  if (const auto head = rows[0][0].as<std::int64_t>();
      !confirmed_.compare_exchange_strong(known, head))
    advance(head);
  connection_ = std::move(connection);
}

}  // namespace writ
