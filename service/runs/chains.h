#pragma once

#include <array>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "events/types.h"
#include "projections/settings/chain_cache.h"
#include "schema/runs/apply.h"

namespace writ {

/// Caches which events set the settings of one chain. Thread-safe.
class ChainOrigins {
 public:
  using LookUp = std::function<std::vector<Position>(const std::vector<SettingSource>&)>;

  /// The positions of `sources`, in their order. Calls `look_up` once for those that are not
  /// cached; it returns them in the order of its question.
  std::vector<Position> find(const std::vector<SettingSource>& sources, const LookUp& look_up);

 private:
  struct Hash : std::hash<std::string_view> {
    using is_transparent = void;
  };
  using Positions = std::unordered_map<std::string, Position, Hash, std::equal_to<>>;

  const Position* known(const SettingSource& source) const;

  std::mutex mutex_;
  std::array<Positions, 3> by_scope_;
};

/// A chain of records, ready to be applied.
struct ReadyChain {
  ReadyChain(ScopeChain levels, const Resolution& resolution) : settings(levels, resolution) {}

  const ReadySettings settings;
  ChainOrigins origins;
};

/// Prepares each resolved chain once. Thread-safe.
class ReadyChains {
 public:
  /// Keeps about `capacity` bytes.
  explicit ReadyChains(std::size_t capacity) : kept_(capacity) {}

  std::shared_ptr<ReadyChain> find(const std::shared_ptr<const ResolvedChain>& chain);
  void forget();

 private:
  std::mutex mutex_;
  BoundedCache<std::shared_ptr<const ResolvedChain>, std::shared_ptr<ReadyChain>> kept_;
};

}  // namespace writ
