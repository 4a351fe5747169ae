#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <pqxx/pqxx>
#include <string>
#include <vector>

#include <unordered_map>
#include "events/errors.h"

namespace writ {

/// The connection was lost or could not be made. Caught inside `events/` and by readers that retry.
class ConnectionLost : public StorageUnavailable {
  using StorageUnavailable::StorageUnavailable;
};

/// A proxy shares this session with other connections between transactions. Locks, prepared
/// statements and settings would be lost, so it is not used.
class SharedSession : public ConnectionLost {
  using ConnectionLost::ConnectionLost;
};

/// Adds to a connection string or URL what every connection of the service sets: its name,
/// time-outs, UTF-8. PgBouncer accepts all of it. Throws StartError when the text is malformed.
std::string with_session_settings(const std::string& conninfo);

/// The role that a connection string connects as, named there or by libpq's defaults. Does not wait
/// for the connection.
std::string role_of(const std::string& conninfo);

/// Checks that each connection has a session of its own for as long as it lives. Throws
/// SharedSession or ConnectionLost.
void check_sessions(const std::string& conninfo);

/// One PostgreSQL connection. It belongs to one thread at a time and never reconnects by itself:
/// throw it away once it has failed. Errors are ConnectionLost or StorageError, never a pqxx
/// exception.
class Connection {
 public:
  /// Connects and sets what every session of the service needs: durable commits, UTC, time-outs,
  /// `search_path`. Throws ConnectionLost, also when the first answer takes longer than `patience`,
  /// and SharedSession when another connection has used the session.
  explicit Connection(const std::string& conninfo,
                      std::chrono::milliseconds patience = std::chrono::seconds(5));
  ~Connection();

  /// Registers a statement to be prepared at its first use.
  void prepare(const std::string& name, const std::string& sql);
  /// Prepares one at once, so that EXECUTE knows it.
  void prepare_now(const std::string& name);

  /// Runs statements without parameters and returns the last one's rows.
  pqxx::result exec(const std::string& sql);

  /// Runs a prepared statement.
  template <typename... Args>
  pqxx::result exec_prepared(const std::string& name, const Args&... args) {
    prepare_now(name);
    return guarded([&](pqxx::nontransaction& work) { return work.exec_prepared(name, args...); });
  }

  /// Runs one statement with text parameters $1, $2 ….
  pqxx::result exec_params(const std::string& sql, const std::vector<std::string>& args);

  /// `text` as an SQL literal, quotes included.
  std::string quote(const std::string& text) const { return connection_->quote(text); }

  /// Subscribes to notifications on `channel`.
  void listen(const std::string& channel);

  /// Waits for a notification; false when none came in time. Several at once count as one.
  bool wait_for_notification(std::chrono::milliseconds at_most);

  /// Makes the running statement fail at once with ConnectionLost. Safe from any thread.
  void cut() noexcept;

  /// The file descriptor. While no statement runs, it becomes readable only when the session ends.
  int socket() const { return connection_->sock(); }

  /// False once the connection has failed or the server has ended it. Call it only between
  /// statements, and not on a connection that listens.
  bool usable() const;

 private:
  class Listener;

  void begin_session(std::chrono::milliseconds patience);
  void guard(const std::function<void()>& run);
  pqxx::result guarded(const std::function<pqxx::result(pqxx::nontransaction&)>& run);

  std::unique_ptr<pqxx::connection> connection_;
  std::unique_ptr<Listener> listener_;  // before its connection ends
  /// The SQL of each registered statement; empty once the server has it.
  std::unordered_map<std::string, std::string> statements_;
  bool usable_ = true;
};

}  // namespace writ
