#include "service/http/message/request_id.h"

#include <boost/test/unit_test.hpp>

#include <string>
#include <utility>

namespace writ {
namespace {

BOOST_AUTO_TEST_SUITE(request_id)

BOOST_AUTO_TEST_CASE(a_good_traceparent_has_a_trace_id) {
  const std::string id = "0af7651916cd43dd8448eb211c80319c";
  const std::string good = "00-" + id + "-b7ad6b7169203331-01";
  const std::pair<std::string, std::string> rows[] = {
      {good, id},
      {"cc" + good.substr(2), id},
      {"cc" + good.substr(2) + "-more", id},
      {"", ""},
      {"00", ""},
      {good + "-more", ""},
      {"cc" + good.substr(2) + "more", ""},
      {"ff" + good.substr(2), ""},
      {good.substr(0, 54), ""},
      {"00-" + std::string(32, '0') + "-b7ad6b7169203331-01", ""},
      {"00-" + id + "-" + std::string(16, '0') + "-01", ""},
      {"00-0AF7651916CD43DD8448EB211C80319C-b7ad6b7169203331-01", ""},
      {"00_" + good.substr(3), ""},
      {"00-" + id + "_b7ad6b7169203331-01", ""},
  };
  for (const auto& [header, wanted] : rows)
    BOOST_TEST(trace_id_of(header) == wanted, header << ": " << trace_id_of(header));
}

BOOST_AUTO_TEST_SUITE_END()

}  // namespace
}  // namespace writ
