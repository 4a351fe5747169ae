#include "service/http/admission/open_files.h"

#include <sys/resource.h>

#include <algorithm>

namespace writ {
namespace {

// An HTTP/2 connection has a second file, with which its workers wake it.
constexpr std::size_t kFilesEach = 2;

}  // namespace

std::size_t fit_connections(std::size_t wanted, std::size_t reserved) {
  rlimit limit{};
  if (getrlimit(RLIMIT_NOFILE, &limit) != 0) return wanted;
  if (limit.rlim_cur < limit.rlim_max) {
    const rlimit raised{limit.rlim_max, limit.rlim_max};
    if (setrlimit(RLIMIT_NOFILE, &raised) == 0) limit = raised;
  }
  if (limit.rlim_cur == RLIM_INFINITY) return wanted;
  const std::size_t files = limit.rlim_cur;
  const std::size_t left = files > reserved ? files - reserved : 0;
  return std::min(wanted, std::max<std::size_t>(left / kFilesEach, 1));
}

}  // namespace writ
