#pragma once

#include <array>
#include <cstddef>
#include <functional>
#include <memory>
#include <mutex>
#include <vector>

#include "events/bounded_cache.h"
#include "projections/settings/parsed_rows.h"
#include "schema/settings/merge.h"

namespace writ {

/// Caches what was computed from chains of records. Records never change – a new version is a new
/// object – so neither does a result. Thread-safe.
template <class Value>
class ChainCache {
 public:
  /// By scope; null where there is no record.
  using Records = std::array<std::shared_ptr<const StoredSettings>, 3>;

  /// Keeps about `capacity` bytes.
  explicit ChainCache(std::size_t capacity = std::size_t{32} << 20) : kept_(capacity) {}

  /// `make` gets the existing records, broadest first, when the chain is not cached.
  template <class Make>
  std::shared_ptr<Value> find(const Records& records, const Make& make) {
    {
      const std::scoped_lock lock(mutex_);
      if (const auto* kept = kept_.find(records)) return *kept;
    }
    std::vector<Level> levels;
    std::size_t bytes = kBytesPerChain;
    for (std::size_t i = 0; i < records.size(); ++i) {
      if (!records[i]) continue;
      levels.push_back({static_cast<Scope>(i), &records[i]->settings});
      bytes += records[i]->settings.ByteSizeLong() * kBytesPerByte;
    }
    const std::shared_ptr<Value> made = make(levels);
    const std::scoped_lock lock(mutex_);
    kept_.keep(records, made, bytes);
    return made;
  }

  void forget() {
    const std::scoped_lock lock(mutex_);
    kept_.clear();
  }

 private:
  static constexpr std::size_t kBytesPerChain = 4096;
  static constexpr std::size_t kBytesPerByte =
      6;  // in binary: of the record and of what was merged

  struct Hash {
    std::size_t operator()(const Records& records) const {
      constexpr std::size_t kOdd = 0x9E3779B97F4A7C15;
      std::size_t hash = 0;
      for (const auto& record : records)
        hash = (hash ^ std::hash<const void*>()(record.get())) * kOdd;
      return hash;
    }
  };

  std::mutex mutex_;
  /// Keys keep their records alive, so that no other record can get the same address.
  BoundedCache<Records, std::shared_ptr<Value>, Hash> kept_;
};

}  // namespace writ
