#include <fcntl.h>

#include <csignal>
#include <exception>
#include <iostream>
#include <variant>

#include "tools/command_line.h"
#include "tools/serve/serve.h"

namespace writ {
namespace {

int run(const ServeOptions& options) { return serve(options); }

int run(const Task& task) { return task.run(); }

int run(const Answer& answer) {
  (answer.exit_code == kSuccess ? std::cout : std::cerr) << answer.text;
  return answer.exit_code;
}

/// Otherwise the next opened file or socket could get the number of a standard stream that the
/// caller closed, and be used instead of it.
void hold_closed_streams() {
  // Opened in the wrong direction, so that reading or writing fails.
  for (const int stream : {0, 1, 2})
    if (fcntl(stream, F_GETFD) < 0) open("/dev/null", stream == 1 ? O_RDONLY : O_WRONLY);
}

}  // namespace
}  // namespace writ

int main(int argc, char** argv) {
  writ::hold_closed_streams();
  // When a client disconnects, return an error code instead of ending the process.
  std::signal(SIGPIPE, SIG_IGN);
  try {
    return std::visit([](const auto& command) { return writ::run(command); },
                      writ::parse_command_line(argc, argv));
  } catch (const std::exception& e) {
    std::cerr << "writ: " << e.what() << std::endl;
    return writ::kFailure;
  }
}
