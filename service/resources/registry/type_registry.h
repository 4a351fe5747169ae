#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <mutex>
#include <string>

#include "events/log/cache/state_reader.h"
#include "service/resources/definitions.h"

namespace writ {

/// The types that this server serves: those that it declares, and those applied through any server.
/// Thread-safe. Throws what the pool throws.
class TypeRegistry {
 public:
  using Deadline = std::chrono::steady_clock::time_point;
  using Types = std::shared_ptr<const Definitions>;

  /// Adds the applied types to `recorded`. `conninfo` is for index builds.
  TypeRegistry(StateReader& events, ConnectionPool& pool, std::string conninfo,
               Definitions recorded);

  Types current() const;
  /// Reads what has changed in the log. A changed type that needs code stays as it is.
  Types refresh(Deadline deadline);
  /// Repeats `work` with refreshed types while it throws DefinitionChanged. Throws ResourceError if
  /// the changed type needs code.
  void with_newest(Deadline deadline,
                   const std::function<void(const Types&, bool is_refreshed)>& work);

  const std::string& conninfo() const { return conninfo_; }

 private:
  void load_applied(const std::string& name, Deadline deadline, std::vector<KnownDefinition>& all);

  StateReader& events_;
  ConnectionPool& pool_;
  const std::string conninfo_;
  std::timed_mutex refreshing_;
  mutable std::mutex mutex_;  // taken last
  Types types_;               // guarded by mutex_
};

}  // namespace writ
