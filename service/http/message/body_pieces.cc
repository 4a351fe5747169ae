#include "service/http/message/body_pieces.h"

#include <cstddef>

namespace writ {
namespace {

constexpr std::size_t kMostBehind = 64 * 1024;

}  // namespace

bool BodyPieces::add(std::string_view bytes) {
  const std::lock_guard lock(mutex_);
  if (bytes_.size() + bytes.size() > kMostBehind) return false;
  bytes_.append(bytes);
  changed_.notify_one();
  return true;
}

void BodyPieces::end() {
  const std::lock_guard lock(mutex_);
  ended_ = true;
  changed_.notify_one();
}

BodyReader::Piece BodyPieces::read(std::chrono::milliseconds time, std::string* body) {
  std::unique_lock lock(mutex_);
  changed_.wait_for(lock, time, [this] { return ended_ || !bytes_.empty(); });
  if (bytes_.empty()) return ended_ ? Piece::kEnd : Piece::kNothing;
  body->append(bytes_);
  std::string().swap(bytes_);
  return Piece::kMore;
}

}  // namespace writ
