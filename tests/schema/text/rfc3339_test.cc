#include "schema/text/rfc3339.h"

#include <boost/test/unit_test.hpp>

#include "schema/cel/time.h"
#include "schema/cel/time_zone.h"
#include "schema/resources/validation/text_format.h"

namespace writ {

BOOST_AUTO_TEST_SUITE(rfc3339)

BOOST_AUTO_TEST_CASE(schemas_and_rules_accept_the_same_times) {
  const std::pair<std::string, bool> rows[] = {{"2024-02-29T12:00:00Z", true},
                                               {"2024-02-29t12:00:00z", true},
                                               {"0001-01-01T00:00:00.5Z", true},
                                               {"9999-12-31T23:59:59.9999999999999999999Z", true},
                                               {"2024-02-29T12:00:00-23:59", true},
                                               {"2023-02-29T12:00:00Z", false},
                                               {"2024-02-29T24:00:00Z", false},
                                               {"2016-12-31T23:59:60Z", false},
                                               {"2024-02-29T12:00:00+24:00", false},
                                               {"2024-02-29T12:00:00+01:60", false},
                                               {"2024-02-29T12:00:00+0100", false},
                                               {"2024-2-29T12:00:00Z", false},
                                               {" 2024-02-29T12:00:00Z", false},
                                               {"2024-02-29T12:00:00.Z", false},
                                               {"", false}};
  for (const auto& [text, valid] : rows) {
    BOOST_TEST(find_text_format("date-time")(text) == valid, text);
    BOOST_TEST(cel::parse_timestamp(text).has_value() == valid, text);
  }
}

BOOST_AUTO_TEST_CASE(fractions_count_forward_before_1970_too) {
  const UnixTime time = parse_rfc3339("1970-01-01T00:59:59.25+01:00").value();
  BOOST_TEST(time.seconds == -1);
  BOOST_TEST(time.nanos == 250'000'000);
  BOOST_TEST(format_utc_second(time.seconds) == "1969-12-31T23:59:59");
}

BOOST_AUTO_TEST_CASE(zones_keep_their_rule_after_the_last_transition_and_are_never_paths) {
  BOOST_TEST(cel::zone_offset("Europe/Berlin", parse_rfc3339_date("2100-07-01")->seconds).value() ==
             7200);
  for (const char* name : {"/etc/localtime", "localtime", "Europe/../UTC", "Europe", ""})
    BOOST_TEST(!cel::zone_offset(name, 0), name);
}

BOOST_AUTO_TEST_SUITE_END()

}  // namespace writ
