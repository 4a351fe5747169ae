// ThreadSanitizer of GCC 12 does not intercept pthread_mutex_clocklock, and so reports every unlock
// of a std::timed_mutex. This definition replaces glibc's with the call that it does intercept.

#include <pthread.h>

#include <ctime>

// NOLINTNEXTLINE(readability-inconsistent-declaration-parameter-name)
extern "C" int pthread_mutex_clocklock(pthread_mutex_t* mutex, clockid_t clock,
                                       const timespec* deadline) noexcept {
  constexpr long kNanosPerSecond = 1'000'000'000;
  timespec now{}, wall{};
  clock_gettime(clock, &now);
  clock_gettime(CLOCK_REALTIME, &wall);
  const long nanos = wall.tv_nsec + deadline->tv_nsec - now.tv_nsec + kNanosPerSecond;
  wall.tv_sec += deadline->tv_sec - now.tv_sec - 1 + nanos / kNanosPerSecond;
  wall.tv_nsec = nanos % kNanosPerSecond;
  return pthread_mutex_timedlock(mutex, &wall);
}
