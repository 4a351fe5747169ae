#include "service/rpc/memory_reservation.h"

#include <algorithm>
#include <atomic>

#include "service/rpc/error.h"
#include "service/rpc/free_memory.h"

namespace writ {
namespace {

constexpr std::size_t kUnreservedBytes = std::size_t{256} << 10;
constexpr std::size_t kTrimAfterBytes = std::size_t{8} << 20;

}  // namespace

MemoryReservation::MemoryReservation(const RequestContext* context)
    : context_(context),
      budget_(context == nullptr || context->http == nullptr ? nullptr : context->http->memory) {}

MemoryReservation::~MemoryReservation() {
  // Counted for the process, as the heap is: many small reservations leave as much behind as a
  // large one.
  static std::atomic<std::size_t> untrimmed_bytes = 0;
  if (share_.bytes() == 0) return;
  untrimmed_bytes += share_.bytes();
  if (untrimmed_bytes < kTrimAfterBytes) return;
  untrimmed_bytes = 0;
  release_free_memory();
}

void MemoryReservation::grow_to(std::size_t bytes) {
  if (budget_ == nullptr || bytes <= kUnreservedBytes) return;
  if (bytes > budget_->bytes()) {
    ConnectError error(Code::kResourceExhausted,
                       "the request needs more memory than this server's budget of " +
                           std::to_string(budget_->bytes()) + " bytes; split it");
    error.too_large = true;
    throw ConnectError(error);
  }
  if (!budget_->grow_work(share_, bytes)) refuse();
}

void MemoryReservation::add(std::size_t bytes, std::chrono::seconds timeout) {
  if (budget_ == nullptr || bytes <= kUnreservedBytes) return;
  if (share_.bytes() > 0)
    return grow_to(std::min(share_.bytes() + bytes, budget_->bytes() / 4 * 3));
  auto share = budget_->wait_for(bytes, MemoryBudget::Clock::now() + timeout);
  if (!share) refuse();
  share_ = *std::move(share);
}

void MemoryReservation::refuse() const {
  if (context_->notes != nullptr) context_->notes->headers.emplace_back("Retry-After", "1");
  throw ConnectError(Code::kResourceExhausted,
                     "the server has no memory left for objects of this size; try again soon");
}

}  // namespace writ
