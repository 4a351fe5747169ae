#pragma once

#include <thread>

namespace writ {

/// Returns the allocator's free pages to the system. Allocators keep them otherwise: after 30
/// requests with 4 MiB of map entries each, glibc kept 1,700 MiB resident. Takes milliseconds.
void release_free_memory();

/// With tcmalloc, which keeps even large blocks, releases every few seconds until it is destroyed.
[[nodiscard]] std::jthread keep_releasing_free_memory();

}  // namespace writ
