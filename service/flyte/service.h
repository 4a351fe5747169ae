#pragma once

#include <prometheus/metric_family.h>

#include <optional>
#include <vector>

#include "events/database/connection_pool.h"
#include "projections/flyte/mirror.h"
#include "service/flyte/options.h"
#include "service/rpc/router.h"
#include "service/settings/write_hooks.h"
#include "writ/flyte/v1/mirror.pb.h"

namespace writ {

/// Runs the Flyte mirror, if there is one, and shows it to writers, operators and Prometheus.
class FlyteService {
 public:
  FlyteService(const FlyteOptions& options, const ConsumerHost& host);

  const WriteHooks& write_hooks() const { return hooks_; }
  flyte::v1::GetMirrorStatusResponse status(const RequestContext& context);
  /// `writ_flyte_*`; none without a mirror.
  std::vector<prometheus::MetricFamily> metrics() const;

 private:
  void await_mirror(const RequestContext& context, Position position);

  const std::chrono::seconds timeout_;
  WriteHooks hooks_;
  std::optional<ConnectionPool> pool_;  // of Flyte's database
  std::optional<ConnectionPool> log_pool_;
  std::optional<FlyteMirror> mirror_;
};

/// `service` must outlive the router.
void register_flyte_service(Router& router, FlyteService& service);

}  // namespace writ
