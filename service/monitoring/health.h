#pragma once

#include <atomic>
#include <functional>
#include <string>
#include <vector>

#include "events/log/write/sequencer.h"
#include "service/monitoring/probe.h"
#include "service/rpc/router.h"

namespace writ {

/// The state that the health routes report. Anybody may read them: they show counts and kinds of
/// errors, but no names, which go to the log.
struct HealthSources {
  DatabaseProbe& probe;
  const Sequencer& sequencer;
  std::string version;  ///< Of the program.
  std::string commit;   ///< That it was built from.
  /// Of the start, shown by /readyz as they are; they do not make it false.
  std::vector<std::string> warnings;
  /// How many differences the continuous check found; does not make /readyz false, either.
  std::function<std::uint64_t()> differences;
  /// Whether all callers are refused, because the file of tokens cannot be read.
  std::function<bool()> locked_out;
  const std::atomic<bool>& stopping;  ///< Set before the server stops: /readyz becomes false first.
  /// Warnings that come and go.
  std::function<std::vector<std::string>()> mismatches = [] { return std::vector<std::string>(); };
  /// Whether the cache is within --stale-reads. Then an outage is only a warning.
  std::function<bool()> serves_stale = [] { return false; };
  std::function<bool()> wal_is_full = [] { return false; };
};

/// Registers `GET /healthz` (the process lives), `/readyz` (the database answers, the head is known
/// and may be written, no change has waited too long to be recorded, the service is not stopping)
/// and `/version`; and gRPC's health service, which gives the same answer as `/readyz`. `sources`
/// must outlive the router.
void register_health(Router& router, const HealthSources& sources);

/// Answers all requests before the router exists: the process lives, is not ready, and returns
/// `unavailable`.
void answer_while_starting(const HttpRequest& request, HttpResponse& response);

}  // namespace writ
