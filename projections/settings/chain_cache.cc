#include "projections/settings/chain_cache.h"

#include <chrono>
#include <functional>

namespace writ {

std::vector<ChainLevel> levels_of(const ChainState& chain) {
  std::vector<ChainLevel> levels;
  levels.reserve(chain.size());
  for (const auto& [record, guard] : chain)
    levels.push_back({record ? &record->settings : nullptr, guard ? &guard->guard : nullptr});
  return levels;
}

Instant wall_clock() {
  return std::chrono::floor<std::chrono::microseconds>(std::chrono::system_clock::now());
}

std::size_t ChainCache::Hash::operator()(const ChainState& chain) const {
  constexpr std::size_t kOdd = 0x9E3779B97F4A7C15;
  const std::hash<const void*> of;
  std::size_t hash = chain.size();
  for (const ScopeState& one : chain)
    hash = (hash ^ of(one.record.get()) ^ (of(one.guard.get()) << 1)) * kOdd;
  return hash;
}

std::shared_ptr<const ResolvedChain> ChainCache::find(const ChainState& chain, Instant now) {
  constexpr std::size_t kChainBytes = 1024;
  {
    const std::scoped_lock lock(mutex_);
    if (const auto* kept = kept_.find(chain))
      if ((*kept)->resolution.valid_from <= now && now < (*kept)->resolution.valid_until)
        return *kept;
  }
  const auto made = std::make_shared<ResolvedChain>(
      ResolvedChain{chain, resolve(levels_of(chain), now), kChainBytes});
  made->bytes += made->resolution.settings.SpaceUsedLong();
  for (const auto& constraint : made->resolution.constraints)
    made->bytes += constraint.SpaceUsedLong();
  for (const auto& [record, guard] : chain)
    made->bytes += (record ? record->bytes : 0) + (guard ? guard->bytes : 0);
  const std::scoped_lock lock(mutex_);
  kept_.keep(chain, made, made->bytes);
  return made;
}

void ChainCache::forget() {
  const std::scoped_lock lock(mutex_);
  kept_.clear();
}

}  // namespace writ
