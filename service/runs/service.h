#pragma once

#include "events/database/connection_pool.h"
#include "projections/changes/changed_paths.h"
#include "projections/changes/leaf_origins.h"
#include "projections/settings/chain_cache.h"
#include "projections/settings/reader.h"
#include "service/rpc/context.h"
#include "service/rpc/router.h"
#include "service/runs/chains.h"
#include "writ/apply/v1/apply.pb.h"

namespace writ {

/// What ApplyService needs; all must outlive it.
struct ApplySources {
  SettingsReader& reader;  ///< The present, in one query.
  ConnectionPool& past;    ///< Earlier points.
  LeafOrigins& origins;
};

/// `writ.apply.v1.ApplyService`: applies settings to a run. Only reads. Safe to call from any
/// thread.
class ApplyService {
 public:
  ApplyService(const ApplySources& sources, std::size_t cache_bytes)
      : sources_(sources), ready_(cache_bytes) {}

  /// Throws ConnectError: invalid_argument with BadRequest details for errors in the request, what
  /// `resolve_point` throws for `at`, and what the readers throw. Moves the content of the request
  /// into the answer, which must be empty and on the same arena.
  void apply_run(const RequestContext& context, apply::v1::ApplyRunRequest& request,
                 apply::v1::ApplyRunResponse* response);

  /// Forgets everything that was read, see SettingsReader.
  void forget() { ready_.forget(); }

 private:
  ApplySources sources_;
  ReadyChains ready_;
};

/// Serves the method. `service` must outlive the router.
void register_apply_service(Router& router, ApplyService& service);

}  // namespace writ
