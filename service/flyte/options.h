#pragma once

#include <chrono>
#include <string>
#include <vector>

namespace writ {

struct FlyteOptions {
  std::string database_url = {};    ///< "": no mirror.
  std::chrono::seconds timeout{2};  ///< How long a write waits for the mirror.
  std::chrono::seconds reconcile_interval{300};
  std::vector<std::string> keep_omitted = {};  ///< Paths of settings.
};

}  // namespace writ
