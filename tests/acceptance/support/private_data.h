#pragma once

#include <sys/types.h>

#include <filesystem>
#include <string>

#include "tests/acceptance/support/local_postgres.h"

namespace writ::test {

/// The data directory of a default run, with the service's private PostgreSQL. When this object is
/// destroyed, running processes are ended and everything is removed.
class PrivateData {
 public:
  PrivateData() = default;
  ~PrivateData();

  std::string path() const { return directory_.path() / "data"; }
  /// The superuser's connection string, from the note in the directory.
  std::string conninfo() const;
  /// The server's process id, 0 when none is running.
  pid_t postmaster() const;
  /// kill -9 of the server, and waits until it is gone.
  void kill_postmaster() const;
  /// The directory of the cluster; below the data directory unless the service runs as root.
  std::filesystem::path home() const;

 private:
  std::string note(const std::string& start) const;

  TemporaryDirectory directory_;
};

}  // namespace writ::test
