#pragma once

#include <cstddef>
#include <memory>
#include <mutex>
#include <vector>

#include "events/bounded_cache.h"
#include "projections/settings/parsed_rows.h"
#include "schema/settings/resolve.h"

namespace writ {

/// A scope's record and guard; null where it has none.
struct ScopeState {
  std::shared_ptr<const StoredSettings> record = {};
  std::shared_ptr<const StoredGuard> guard = {};

  friend bool operator==(const ScopeState&, const ScopeState&) = default;
};

/// From the instance down to one scope.
using ChainState = std::vector<ScopeState>;

/// The resolver's view of `chain`, which must outlive it.
std::vector<ChainLevel> levels_of(const ChainState& chain);

/// This host's time, by which reads let exceptions expire.
Instant wall_clock();

/// Immutable.
struct ResolvedChain {
  ChainState scopes;
  Resolution resolution;
  std::size_t bytes = 0;  ///< Estimated memory, records included.
};

/// Resolves a chain once. A new version of a record or guard is a new object, so a result stays
/// valid until an exception expires. Thread-safe.
class ChainCache {
 public:
  /// Keeps about `capacity` bytes.
  explicit ChainCache(std::size_t capacity) : kept_(capacity) {}

  std::shared_ptr<const ResolvedChain> find(const ChainState& chain, Instant now);
  void forget();

 private:
  struct Hash {
    std::size_t operator()(const ChainState& chain) const;
  };

  std::mutex mutex_;
  /// Guarded by `mutex_`. Keys keep their records alive, so that no other can get their address.
  BoundedCache<ChainState, std::shared_ptr<const ResolvedChain>, Hash> kept_;
};

}  // namespace writ
