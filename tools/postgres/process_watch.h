#pragma once

#include <sys/types.h>

#include <chrono>
#include <optional>

namespace writ {

/// An event that happens once, on any thread, and that other threads wait for.
class Interrupt {
 public:
  /// Throws std::system_error when the system has no file descriptor left.
  Interrupt();
  ~Interrupt();
  Interrupt(const Interrupt&) = delete;
  Interrupt& operator=(const Interrupt&) = delete;

  void raise() noexcept;
  bool raised() const { return wait(std::chrono::milliseconds(0)); }
  /// Waits until it is raised, at most this long; returns whether it is.
  bool wait(std::chrono::milliseconds at_most) const;

 private:
  friend class ProcessWatch;
  int file_;
};

/// Waits for the end of a process, which need not be a child. It refers to the process itself, not
/// to its number, and opens no file later: so a running process never counts as dead.
class ProcessWatch {
 public:
  /// Throws std::system_error, also when there is no such process.
  explicit ProcessWatch(pid_t pid);
  ~ProcessWatch();
  ProcessWatch(const ProcessWatch&) = delete;
  ProcessWatch& operator=(const ProcessWatch&) = delete;

  enum class Seen { kEnd, kInterrupt, kNothing };
  /// Waits for the process to end or for `interrupt`; if both have happened, `interrupt` is
  /// returned. Without a time it waits for as long as necessary.
  Seen wait(const Interrupt& interrupt,
            std::optional<std::chrono::milliseconds> at_most = std::nullopt) const;

 private:
  const pid_t pid_;
  int file_;
};

}  // namespace writ
