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

EncodedSettings EncodedCache::find(const std::string& key, const std::vector<Latest>& chain,
                                   Instant now) {
  const Digest fingerprint = chain_fingerprint(chain);
  const std::scoped_lock lock(mutex_);
  const Entry* const entry = entries_.find(key);
  const bool valid = entry != nullptr && entry->chain == fingerprint && entry->valid_from <= now &&
                     now < entry->valid_until;
  return valid ? entry->encoded : nullptr;
}

void EncodedCache::keep(const std::string& key, const std::vector<Latest>& chain,
                        const Resolution& resolution, const EncodedSettings& encoded) {
  constexpr std::size_t kEntryBytes = 256;
  const std::scoped_lock lock(mutex_);
  entries_.keep(key,
                {chain_fingerprint(chain), resolution.valid_from, resolution.valid_until, encoded},
                kEntryBytes + key.size() + encoded->capacity());
}

void EncodedCache::clear() {
  const std::scoped_lock lock(mutex_);
  entries_.clear();
}

}  // namespace writ
