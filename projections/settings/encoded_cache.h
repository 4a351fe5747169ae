#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <mutex>
#include <string>

#include "events/bounded_cache.h"
#include "events/log/cache/log_state.h"
#include "schema/settings/resolve.h"

namespace writ {

/// A scope's effective `Settings` message, ready to send.
using EncodedSettings = std::shared_ptr<const std::string>;

/// Caches encoded settings for the records, guards and time span that they were resolved from. A
/// hit needs nothing parsed. Thread-safe.
class EncodedCache {
 public:
  explicit EncodedCache(std::size_t max_bytes) : entries_(max_bytes) {}

  /// `chain` is the latest event of each record and guard. Null on a miss.
  EncodedSettings find(const std::string& key, const LogState::Found& chain, Instant now);
  /// Without looking at the chain: an entry that was last found or kept in this generation of the
  /// LogState.
  EncodedSettings find(const std::string& key, std::uint64_t generation, Instant now);
  void keep(const std::string& key, const LogState::Found& chain, const Resolution& resolution,
            const EncodedSettings& encoded);
  void clear();

 private:
  struct Entry {
    Digest chain;
    Instant valid_from, valid_until;
    EncodedSettings encoded;
    mutable std::uint64_t generation;
  };

  const Entry* valid_at(const std::string& key, Instant now);

  std::mutex mutex_;
  BoundedCache<std::string, Entry> entries_;  // guarded by mutex_
};

}  // namespace writ
