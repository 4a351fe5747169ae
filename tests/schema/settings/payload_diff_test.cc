#include "schema/settings/payload_diff.h"

#include <boost/test/unit_test.hpp>
#include <random>

#include "schema/json/protojson.h"
#include "schema/settings/leaf_diff.h"
#include "schema/settings/prune.h"
#include "schema/settings/setting.h"
#include "tests/schema/settings/settings_tree.h"

namespace writ {
namespace {

/// Values look like the JSON around them.
void change_random_setting(std::mt19937& random, flyteidl2::settings::Settings* settings) {
  static const std::vector<std::string> texts = {"a", "\\", "\"", "}},", "\"}},\"labels\":{", "[,"};
  const Setting& setting = all_settings()[random() % all_settings().size()];
  const std::string& text = texts[random() % texts.size()];
  const bool is_text =
      setting.shape.value->type() == google::protobuf::FieldDescriptor::TYPE_STRING;
  fill_leaf(setting.make_in(settings), static_cast<int>(random() % 3), is_text ? text : "4");
  if (random() % 4 == 0) {
    settings->mutable_labels()->set_state(flyteidl2::settings::SETTING_STATE_VALUE);
    (*settings->mutable_labels()->mutable_map_value()->mutable_entries())[text] = setting.path;
  }
  prune(settings);
}

}  // namespace

BOOST_AUTO_TEST_SUITE(payload_diff)

BOOST_AUTO_TEST_CASE(agrees_with_the_comparison_of_whole_records) {
  std::mt19937 random(7);  // NOLINT(cert-msc32-c, cert-msc51-cpp)
  flyteidl2::settings::Settings settings;
  for (int step = 0; step < 1000; ++step) {
    const auto before = settings;
    for (auto changes = random() % 4; changes > 0; --changes)
      change_random_setting(random, &settings);
    const auto paths = changed_payload_paths(write_json(before), write_json(settings));
    BOOST_REQUIRE(paths);
    const auto expected = changed_paths(before, settings);
    BOOST_TEST(std::ranges::is_permutation(*paths, expected), "step " << step);
  }
}

BOOST_AUTO_TEST_CASE(gives_up_on_newer_settings_and_on_what_is_no_record) {
  const std::string unset = R"("labels":{"state":"SETTING_STATE_UNSET"})";
  for (const std::string& before : std::vector<std::string>{
           "{" + unset + R"(,"newer":{}})", R"({"run":{"newer":{}}})", R"({"labels":{"newer":1}})",
           "", "null", "{", R"({"run})", R"({"\})", "{}}"})
    BOOST_TEST(!changed_payload_paths(before, "{" + unset + "}"), before);
}

BOOST_AUTO_TEST_SUITE_END()

}  // namespace writ
