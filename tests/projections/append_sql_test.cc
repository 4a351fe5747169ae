#include <boost/test/unit_test.hpp>
#include <cstdlib>
#include <fstream>
#include <sstream>

#include "events/log/write/append.h"
#include "projections/resources/table.h"
#include "projections/settings/table.h"

namespace writ {

BOOST_AUTO_TEST_CASE(the_golden_file_shows_the_assembled_append) {
  const std::vector<StreamKind> kinds = {settings_streams(), resource_streams()};
  AppendForm smallest{Projector(kinds)}, largest{Projector(kinds), true, true};
  smallest.projector.add_event(kinds.front());
  largest.projector.add_all();
  const std::string sql = "-- One settings event." + append_sql(smallest) +
                          ";\n\n-- A batch of settings and resources, with idempotency keys." +
                          append_sql(largest) + ";\n";
  const std::string path = WRIT_SOURCE_DIR "/tests/projections/golden/append.sql";
  if (std::getenv("WRIT_UPDATE_GOLDEN") != nullptr) std::ofstream(path) << sql;
  std::ostringstream golden;
  golden << std::ifstream(path).rdbuf();
  BOOST_TEST(sql == golden.str(),
             "the append has changed; run with WRIT_UPDATE_GOLDEN=1 and review " << path);
}

}  // namespace writ
