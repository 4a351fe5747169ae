#include "service/http/admission/shared_places.h"

#include <boost/test/unit_test.hpp>

#include <vector>

namespace writ {
namespace {

using Places = std::vector<SharedPlaces::Place>;

/// Takes all places that the caller can get, and returns their number.
std::size_t take_all(SharedPlaces& places, const std::string& caller, bool administrator,
                     Places* taken) {
  std::size_t count = 0;
  while (auto place = places.take(caller, administrator)) {
    taken->push_back(std::move(*place));
    ++count;
  }
  return count;
}

BOOST_AUTO_TEST_SUITE(shared_places)

BOOST_AUTO_TEST_CASE(a_caller_leaves_as_many_as_it_takes_and_the_last_are_for_administrators) {
  SharedPlaces places(32);
  Places taken;
  BOOST_TEST(take_all(places, "one", false, &taken) == 16U);
  BOOST_TEST(take_all(places, "two", false, &taken) == 8U);
  BOOST_TEST(take_all(places, "three", false, &taken) == 4U);
  BOOST_TEST(take_all(places, "four", false, &taken) == 2U);
  BOOST_TEST(take_all(places, "five", false, &taken) == 0U);
  BOOST_TEST(take_all(places, "admin", true, &taken) == 2U);
  BOOST_TEST(places.taken() == 32U);
  taken.clear();
  BOOST_TEST(places.taken() == 0U);
  BOOST_TEST(take_all(places, "five", false, &taken) == 16U);
}

BOOST_AUTO_TEST_CASE(a_few_places_may_all_be_taken) {
  SharedPlaces places(2);
  Places taken;
  BOOST_TEST(take_all(places, "one", false, &taken) == 2U);
}

BOOST_AUTO_TEST_SUITE_END()

}  // namespace
}  // namespace writ
