#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

namespace writ {

/// Writes lines to standard error, in order. Callers never wait: a thread writes the lines. Lines
/// that it cannot write are dropped, and the next one says how many. Thread-safe.
class OperatorLog {
 public:
  OperatorLog();
  /// As `flush`.
  ~OperatorLog();
  OperatorLog(const OperatorLog&) = delete;
  OperatorLog& operator=(const OperatorLog&) = delete;

  /// Writes a line as it is.
  void write(std::string_view line);
  /// Writes `writ: LINE`.
  void tell(std::string_view line) { write("writ: " + std::string(line)); }
  /// Writes `writ: warning: LINE`.
  void warn(std::string_view line) { tell("warning: " + std::string(line)); }

  /// Waits until all is written, for a second at most.
  void flush();

  std::uint64_t dropped() const;

 private:
  struct State;
  static void work(State& state);

  const std::shared_ptr<State> state_;  // shared with the thread, which may hang forever
};

inline auto to_tell_failures(OperatorLog& log) {
  return [&log](std::string_view request, std::string_view what) {
    log.tell("request " + std::string(request) + ": " + std::string(what));
  };
}

inline auto to_warn(OperatorLog& log) {
  return [&log](const std::string& line) { log.warn(line); };
}

}  // namespace writ
