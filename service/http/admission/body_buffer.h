#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "service/http/admission/memory_budget.h"

namespace writ {

/// A request's body while it arrives. Takes memory from the server's budget unless it is small.
class BodyBuffer {
 public:
  /// `small`: up to this size, a body does not use the budget. `budget` must outlive this.
  BodyBuffer(MemoryBudget& budget, std::size_t small) : budget_(budget), small_(small) {}

  /// Makes room for a body of this size. False when the server has no memory for it.
  [[nodiscard]] bool reserve(std::size_t size);
  /// Frees the body, and gives its memory back.
  void drop();

  std::string& bytes() { return bytes_; }
  const std::string& bytes() const { return bytes_; }

 private:
  MemoryBudget& budget_;
  const std::size_t small_;
  std::string bytes_;
  MemoryBudget::Share share_;
};

}  // namespace writ
