#include "service/http/admission/body_buffer.h"

#include <algorithm>

namespace writ {

bool BodyBuffer::reserve(std::size_t size) {
  if (size <= bytes_.capacity()) return true;
  // The string's next size, while the old bytes are still there.
  const std::size_t room = std::max(size, 2 * bytes_.capacity());
  if (room > small_ && !budget_.grow(share_, bytes_.capacity() + room)) return false;
  bytes_.reserve(size);
  share_.shrink(bytes_.capacity());
  return true;
}

void BodyBuffer::drop() {
  std::string().swap(bytes_);  // an assignment would keep the memory
  share_.shrink(0);
}

}  // namespace writ
