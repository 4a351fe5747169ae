#pragma once

#include <chrono>
#include <memory>
#include <string>
#include <vector>

#include "events/database/connection_pool.h"
#include "events/database/shared_queries.h"
#include "events/log/state_reader.h"
#include "events/types.h"
#include "projections/settings/parsed_rows.h"

namespace writ {

/// Reads what scopes store. Each read sees every change that was answered before it. Thread-safe.
class SettingsReader {
 public:
  virtual ~SettingsReader() = default;

  /// The records of some keys, in their order, null where there is no record; and the head of the
  /// log at that moment: they include everything up to there and nothing later.
  struct Found {
    std::vector<std::shared_ptr<const StoredSettings>> stored;
    Position head;
  };
  /// Throws DeadlineExceeded when there is no answer in time, StorageUnavailable, StorageError, and
  /// CorruptLog for a record that cannot be read.
  virtual Found fetch(const std::vector<std::string>& keys,
                      std::chrono::steady_clock::time_point deadline) = 0;

  /// What this process knows of a key without asking the database: perhaps not the newest. Null
  /// when it knows nothing.
  virtual std::shared_ptr<const StoredSettings> recall(const std::string& /*key*/) {
    return nullptr;
  }
  /// Stores what was just written, `text`, in its parsed form.
  virtual void remember(const std::string& /*key*/, std::int64_t /*version*/,
                        const std::string& /*text*/, const flyteidl2::settings::Settings&) {}

  /// Forgets everything that was read, because some of it may have been erased.
  virtual void forget() = 0;
};

/// Reads from the state in memory.
class MemoryReader final : public SettingsReader {
 public:
  MemoryReader(std::shared_ptr<LogState> state, StateReader& reader)
      : state_(std::move(state)), reader_(reader) {}

  Found fetch(const std::vector<std::string>& keys,
              std::chrono::steady_clock::time_point deadline) override;
  std::shared_ptr<const StoredSettings> recall(const std::string& key) override;
  void remember(const std::string& key, std::int64_t version, const std::string& text,
                const flyteidl2::settings::Settings& settings) override {
    parsed_.keep(key, version, text, settings);
  }
  void forget() override { parsed_.forget(); }

 private:
  const std::shared_ptr<LogState> state_;
  StateReader& reader_;
  ParsedRows parsed_;
};

/// Reads from the table `settings`; reads that wait share one query.
class TableReader final : public SettingsReader {
 public:
  /// At most `queries` run at once, each on a connection of `pool`, which must lend that many.
  TableReader(ConnectionPool& pool, std::size_t queries);

  Found fetch(const std::vector<std::string>& keys,
              std::chrono::steady_clock::time_point deadline) override;
  void forget() override { parsed_.forget(); }

 private:
  struct Question;
  void run(const SharedQueries::Questions& questions,
           std::chrono::steady_clock::time_point deadline);

  ConnectionPool& pool_;
  ParsedRows parsed_;
  SharedQueries queries_;
};

}  // namespace writ
