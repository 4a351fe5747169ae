#pragma once

#include <functional>
#include <memory>
#include <string>

#include "tools/operate/database_options.h"
#include "tools/postgres/server.h"

namespace writ {

/// The database that the options name: the private PostgreSQL, which runs as long as this object
/// lives, or the operator's own.
class ServiceDatabase {
 public:
  /// Returns once the database accepts connections. `progress` gets lines for the operator;
  /// `cancelled` stops the wait. Throws StartError.
  ServiceDatabase(const DatabaseOptions& options, Progress progress,
                  std::function<bool()> cancelled);

  /// Connection string for the tables' owner.
  const std::string& admin_connection() const { return admin_connection_; }

  /// Connection string for serving.
  const std::string& app_connection() const { return app_connection_; }

  /// Call it when nobody writes any more: the private PostgreSQL may begin to stop, which ends all
  /// connections.
  void begin_stop() const noexcept {
    if (private_) private_->begin_stop();
  }

  /// The role to serve as, for `migrate`; "" when one connection string migrates and serves: then
  /// only triggers keep the log append-only. Throws StartError when it is malformed.
  std::string serving_role() const;

  /// Known only of the private PostgreSQL.
  bool wal_is_full() const { return private_ && private_->wal_is_full(); }

 private:
  std::unique_ptr<PrivatePostgres> private_;
  std::string admin_connection_;
  std::string app_connection_;
};

}  // namespace writ
