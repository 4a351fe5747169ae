#pragma once

#include <sys/types.h>

#include <chrono>
#include <filesystem>
#include <optional>

namespace writ {

/// A PostgreSQL server process, as its `postmaster.pid` describes it.
struct Postmaster {
  pid_t pid = 0;
  std::filesystem::path socket_directory;
  bool ready = false;  ///< It says that it accepts connections.
};

/// The content of `postmaster.pid` in a cluster, whether or not that server still runs. Nothing
/// when there is no such file or it is incomplete. Throws StartError when it cannot be read.
std::optional<Postmaster> recorded_postmaster(const std::filesystem::path& cluster);

/// The running server of a cluster. A process that only got the same number after a crash does not
/// count. Throws StartError when that cannot be found out.
std::optional<Postmaster> running_postmaster(const std::filesystem::path& cluster);

/// Tells a cluster's server, if it runs, to stop like `pg_ctl stop -m fast`; does not wait.
void interrupt_postmaster(const std::filesystem::path& cluster);

/// Stops a cluster's server, if it runs, like `pg_ctl stop -m fast`, and after half of `timeout`
/// like `-m immediate` (then the next start recovers from PostgreSQL's log). False when it still
/// runs after `timeout`.
bool shut_down_postmaster(const std::filesystem::path& cluster, std::chrono::milliseconds timeout);

}  // namespace writ
