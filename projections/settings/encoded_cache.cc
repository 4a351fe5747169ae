#include "projections/settings/encoded_cache.h"

namespace writ {
namespace {

/// From leaf hashes, because a restore can reuse versions and positions.
Digest chain_fingerprint(const std::vector<Latest>& chain) {
  Digest sum{};
  for (const Latest& latest : chain)
    if (latest)
      for (std::size_t i = 0; i < sum.size(); ++i) sum[i] ^= latest->leaf_hash[i];
  return sum;
}

}  // namespace

const EncodedCache::Entry* EncodedCache::valid_at(const std::string& key, Instant now) {
  const Entry* const entry = entries_.find(key);
  return entry != nullptr && entry->valid_from <= now && now < entry->valid_until ? entry : nullptr;
}

EncodedSettings EncodedCache::find(const std::string& key, const LogState::Found& chain,
                                   Instant now) {
  const Digest fingerprint = chain_fingerprint(chain.latest);
  const std::scoped_lock lock(mutex_);
  const Entry* const entry = valid_at(key, now);
  if (entry == nullptr || entry->chain != fingerprint) return nullptr;
  entry->generation = chain.generation;
  return entry->encoded;
}

EncodedSettings EncodedCache::find(const std::string& key, std::uint64_t generation, Instant now) {
  const std::scoped_lock lock(mutex_);
  const Entry* const entry = valid_at(key, now);
  return entry != nullptr && entry->generation == generation ? entry->encoded : nullptr;
}

void EncodedCache::keep(const std::string& key, const LogState::Found& chain,
                        const Resolution& resolution, const EncodedSettings& encoded) {
  constexpr std::size_t kEntryBytes = 256;
  const std::scoped_lock lock(mutex_);
  entries_.keep(key,
                {chain_fingerprint(chain.latest), resolution.valid_from, resolution.valid_until,
                 encoded, chain.generation},
                kEntryBytes + key.size() + encoded->capacity());
}

void EncodedCache::clear() {
  const std::scoped_lock lock(mutex_);
  entries_.clear();
}

}  // namespace writ
