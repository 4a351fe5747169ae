#pragma once

#include <chrono>
#include <cstddef>

#include "service/http/admission/memory_budget.h"
#include "service/rpc/context.h"

namespace writ {

/// A share of the server's memory budget for work that the size of a request does not predict, such
/// as parsing stored objects. Declare it before the values that it covers. Small amounts are free.
/// The methods throw resource_exhausted (429, with Retry-After) when the budget is used up.
class MemoryReservation {
 public:
  /// `context` must outlive this. Null, or a context without a budget, reserves nothing.
  explicit MemoryReservation(const RequestContext* context);
  ~MemoryReservation();
  MemoryReservation(const MemoryReservation&) = delete;
  MemoryReservation& operator=(const MemoryReservation&) = delete;

  /// Holds at least `bytes` from now on. Never waits, since the request may hold memory that others
  /// wait for. More than the whole budget is refused as too large.
  void grow_to(std::size_t bytes);
  /// For reads, which hold nothing else: adds `bytes`, and waits for the first amount. Takes at
  /// most three quarters of the budget, so that whatever is stored can be read.
  void add(std::size_t bytes, std::chrono::seconds timeout = std::chrono::seconds(1));

 private:
  [[noreturn]] void refuse() const;

  const RequestContext* context_;
  MemoryBudget* budget_;
  MemoryBudget::Share share_;
};

}  // namespace writ
