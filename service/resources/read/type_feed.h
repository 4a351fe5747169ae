#pragma once

#include <deque>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "events/database/connection_pool.h"
#include "projections/resources/type_changes.h"

namespace writ {

/// The newest changes of the watched types, read once for all watchers. Keeps about 4 MiB for each
/// of these types. A watcher that has fallen further behind reads the log itself.
class TypeFeed {
 public:
  explicit TypeFeed(ConnectionPool& pool) : pool_(pool) {}

  /// One type, for as long as somebody watches it. Thread-safe.
  class Type {
   public:
    Type(ConnectionPool& pool, std::string type) : pool_(pool), type_(std::move(type)) {}

    struct News {
      std::vector<std::shared_ptr<const TypeChange>> changes;
      Position up_to;  ///< All until here are among them.
    };
    /// The changes after a position, about the first MiB. `head` is a position that the log has
    /// reached. Throws what the pool throws.
    News after(Position position, Position head);

   private:
    TypeChanges read(Position after, Position up_to) const;
    void read_on(Position head);

    ConnectionPool& pool_;
    const std::string type_;
    std::mutex mutex_;  // also held while the log is read: the others wait for the same
    std::deque<std::shared_ptr<const TypeChange>> kept_;
    std::size_t bytes_ = 0;
    Position before_, up_to_;  // what is kept: everything in (before_, up_to_]
    Position log_;
  };

  /// `type` is INSTANCE/TYPE.
  std::shared_ptr<Type> watch(const std::string& type);

 private:
  ConnectionPool& pool_;
  std::mutex mutex_;
  std::map<std::string, std::weak_ptr<Type>> types_;  // as many as there are definitions
};

}  // namespace writ
