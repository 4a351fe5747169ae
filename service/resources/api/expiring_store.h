#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "service/resources/write/service.h"

namespace writ {

/// Leases and Events, with the interface of ResourceService. A position is a row's version here.
/// Throws ResourceError, and what the pool throws.
class ExpiringStore {
 public:
  explicit ExpiringStore(ConnectionPool& pool) : pool_(pool) {}

  ResourceResult write(const RequestContext& context, ResourceOperation operation,
                       bool dry_run) const;
  ResourceResult get(const RequestContext& context, const ResourceName& name) const;
  /// Each page shows the current state.
  std::string list(const RequestContext& context, const ResourceQuery& query,
                   const std::function<void(Position)>& begin,
                   const std::function<bool(std::string_view, Position)>& next) const;

 private:
  ConnectionPool& pool_;
};

}  // namespace writ
