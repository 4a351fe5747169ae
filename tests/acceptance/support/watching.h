#pragma once

#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <functional>
#include <future>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

#include "tests/acceptance/support/api_client.h"

namespace writ::test {

/// What a watch has received so far.
struct Watched {
  bool begun = false;                ///< Anything came.
  std::vector<long> positions;       ///< Of the changes.
  std::vector<std::string> changes;  ///< The messages with them, as they came.
  long resume = 0;                   ///< The last position that anything named.
  std::string past;                  ///< Of the log; "" until it was told.
  std::string code, message;         ///< How the server ended it; "" without an error.
};

/// A call of WatchChanges that runs beside the test, until it is stopped or ends by itself.
class Watch {
 public:
  /// `after` -1 means only new changes. `past` is from an earlier watch, "" for none.
  Watch(std::uint16_t port, long after, Json filter = Json::object(),
        const HttpFields& headers = {}, const std::string& past = "");
  ~Watch();
  Watch(const Watch&) = delete;
  Watch& operator=(const Watch&) = delete;

  using Condition = std::function<bool(const Watched&)>;
  /// Waits until the received part is `enough`. False when the watch ends before, or after a
  /// minute.
  bool until(const Condition& enough);
  /// Waits for the first message: from then on, every change is received.
  bool begins() {
    return until([](const Watched& told) { return told.begun; });
  }
  /// What was told so far.
  Watched so_far() const;
  bool over() const;

  /// Stops reading until `go_on`; `take_one` reads one message.
  void pause() { set_paused(true); }
  void take_one();
  void go_on() { set_paused(false); }

  /// Waits, with a limit, until the server has ended it, and returns everything received.
  Watched end();
  /// Cancels it at any point and returns what it received. Both rethrow exceptions of the reading
  /// thread.
  Watched stop();

 private:
  struct Over;

  void break_off();
  bool take(std::string_view bytes);
  void take_message(std::uint8_t flags, std::string text);
  void set_paused(bool paused);

  ApiClient client_;
  mutable std::mutex mutex_;
  std::condition_variable changed_;
  bool paused_ = false, over_ = false;
  std::size_t allowed_ = 0;  // messages to take although it is paused
  std::string rest_;         // not yet a whole message
  Watched told_;
  std::future<void> running_;
};

}  // namespace writ::test
