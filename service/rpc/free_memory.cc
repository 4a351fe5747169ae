#include "service/rpc/free_memory.h"

#include <malloc.h>

#include <chrono>
#include <condition_variable>
#include <mutex>

// Weak, because the executable chooses the allocator.
// NOLINTNEXTLINE(readability-identifier-naming): tcmalloc's name
extern "C" [[gnu::weak]] void MallocExtension_ReleaseFreeMemory();

namespace writ {

void release_free_memory() {
  if (MallocExtension_ReleaseFreeMemory != nullptr)
    MallocExtension_ReleaseFreeMemory();
  else
    malloc_trim(0);
}

std::jthread keep_releasing_free_memory() {
  if (MallocExtension_ReleaseFreeMemory == nullptr) return {};
  return std::jthread([](const std::stop_token& stop) {
    constexpr std::chrono::seconds kPeriod{5};
    std::mutex mutex;
    std::unique_lock lock(mutex);
    std::condition_variable_any stopped;
    while (!stopped.wait_for(lock, stop, kPeriod, [&] { return stop.stop_requested(); }))
      release_free_memory();
  });
}

}  // namespace writ
