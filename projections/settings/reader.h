#pragma once

#include <chrono>
#include <memory>
#include <string>
#include <vector>

#include "events/database/connection_pool.h"
#include "events/database/shared_queries.h"
#include "events/log/cache/state_reader.h"
#include "events/types.h"
#include "projections/settings/cache_warmer.h"
#include "projections/settings/chain_cache.h"
#include "projections/settings/encoded_cache.h"
#include "projections/settings/parsed_rows.h"
#include "schema/settings/scope.h"

namespace writ {

/// The capacities of a reader's caches, in bytes.
struct ReaderCaches {
  std::size_t parsed = 16 << 20;
  std::size_t chains = 16 << 20;
  std::size_t encoded = 16 << 20;
};

/// Reads what scopes store. Each read sees every change that was answered before it. Thread-safe.
class SettingsReader {
 public:
  explicit SettingsReader(const ReaderCaches& caches)
      : parsed_events_(std::make_shared<ParsedRows>(caches.parsed)), chains_(caches.chains) {}
  virtual ~SettingsReader() = default;

  /// The records and guards of some keys, in their order, null where there is no record; and the
  /// head of the log at that moment: they include everything up to there and nothing later.
  struct Found {
    std::vector<std::shared_ptr<const StoredSettings>> stored;
    Position head;
    std::vector<std::shared_ptr<const StoredGuard>> guards = {};
  };
  /// Throws DeadlineExceeded when there is no answer in time, StorageUnavailable, StorageError, and
  /// CorruptLog for a record that cannot be read.
  virtual Found fetch(const std::vector<std::string>& keys,
                      std::chrono::steady_clock::time_point deadline) = 0;

  /// A scope's chain, resolved at this host's time: the same object while it stays valid. Throws as
  /// fetch does.
  struct Resolved {
    std::shared_ptr<const ResolvedChain> chain;
    Position head;
  };
  Resolved chain(const ScopeKey& key, std::chrono::steady_clock::time_point deadline);

  /// The effective settings of that chain, as JSON or binary protobuf.
  virtual EncodedSettings encoded(const ScopeKey& key, bool json,
                                  std::chrono::steady_clock::time_point deadline);

  /// What this process knows of a key without asking the database: perhaps not the newest. Null
  /// when it knows nothing.
  virtual Latest recall(const std::string& /*key*/) { return nullptr; }
  /// The parsed payloads of events, which write decisions share.
  const std::shared_ptr<ParsedRows>& parsed_events() const { return parsed_events_; }

  /// Forgets everything that was read, because some of it may have been erased.
  virtual void forget();

 private:
  const std::shared_ptr<ParsedRows> parsed_events_;
  ChainCache chains_;
};

/// Reads from the table `settings`; reads that wait share one query.
class TableReader final : public SettingsReader {
 public:
  /// At most `queries` run at once, each on a connection of `pool`, which must lend that many.
  TableReader(ConnectionPool& pool, std::size_t queries, const ReaderCaches& caches = {});

  Found fetch(const std::vector<std::string>& keys,
              std::chrono::steady_clock::time_point deadline) override;
  void forget() override;

 private:
  struct Question;
  void run(const SharedQueries::Questions& questions,
           std::chrono::steady_clock::time_point deadline);

  ConnectionPool& pool_;
  ParsedRows parsed_;
  SharedQueries queries_;
};

/// Reads from the cache of the log. A miss is one query on the table `settings`, and warms the
/// cache in the background. Under StaleReads, a miss loads from the log instead.
class MemoryReader final : public SettingsReader {
 public:
  /// `pool` and `queries` are as for TableReader.
  MemoryReader(std::shared_ptr<LogState> state, StateReader& reader, ConnectionPool& pool,
               std::size_t queries, const ReaderCaches& caches = {})
      : SettingsReader(caches),
        state_(std::move(state)),
        reader_(reader),
        table_(pool, queries, {.parsed = caches.parsed / 4}),
        encoded_(caches.encoded),
        warmer_(reader) {}

  Found fetch(const std::vector<std::string>& keys,
              std::chrono::steady_clock::time_point deadline) override;
  EncodedSettings encoded(const ScopeKey& key, bool json,
                          std::chrono::steady_clock::time_point deadline) override;
  Latest recall(const std::string& key) override;
  void forget() override;

 private:
  /// The record and the guard of each key; nothing on a cache miss.
  std::optional<LogState::Found> cached(const std::vector<std::string>& keys,
                                        std::chrono::steady_clock::time_point deadline);
  Found parse_all(const std::vector<std::string>& keys, const LogState::Found& read);

  const std::shared_ptr<LogState> state_;
  StateReader& reader_;
  TableReader table_;
  EncodedCache encoded_;
  CacheWarmer warmer_;
};

}  // namespace writ
