#pragma once

#include <chrono>
#include <condition_variable>
#include <mutex>
#include <string>
#include <string_view>

#include "service/http/message/message.h"

namespace writ {

/// Passes a body from the connection's thread to a worker that reads it while it arrives.
class BodyPieces : public BodyReader {
 public:
  /// False when the worker is behind: send nothing more.
  [[nodiscard]] bool add(std::string_view bytes);
  /// Nothing more will come.
  void end();

  Piece read(std::chrono::milliseconds time, std::string* body) override;

 private:
  std::mutex mutex_;
  std::condition_variable changed_;
  std::string bytes_;
  bool ended_ = false;
};

}  // namespace writ
