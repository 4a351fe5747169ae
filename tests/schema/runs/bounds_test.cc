#include <boost/test/unit_test.hpp>

#include <stdexcept>

#include "tests/schema/runs/cases.h"

namespace writ {
namespace {

using Lines = std::vector<std::string>;

/// `name0=value,name1=value` and so on.
std::string many(int count, const std::string& name, const std::string& value) {
  std::string entries;
  for (int i = 0; i < count; ++i)
    entries += (i == 0 ? "" : ",") + (name + std::to_string(i) + "=" + value);
  return entries;
}

std::size_t bytes_of(const Lines& lines) {
  std::size_t bytes = 0;
  for (const std::string& line : lines) bytes += line.size();
  return bytes;
}

BOOST_AUTO_TEST_SUITE(what_is_told_of_a_run)

BOOST_AUTO_TEST_CASE(is_bounded_where_much_is_wrong_and_says_how_much_is_left_out) {
  constexpr int kWrong = 5'000;
  AppliedRun run =
      applied({}, "{}", {pod_task("", many(kWrong, std::string(2'000, 'r'), "\"?\""))});
  BOOST_TEST(bytes_of(run.violations()) < 70'000U);
  const std::vector<Violation> told = std::move(run.explained.violations).take();
  BOOST_TEST(told.front().message.find("rrr\"...]: \"?\": ") != std::string::npos,
             told.front().message);
  BOOST_TEST(told.back().path == "");
  BOOST_TEST(told.back().message ==
             std::to_string(kWrong - (told.size() - 1)) + " more violations are not listed");
}

BOOST_AUTO_TEST_CASE(is_bounded_where_much_is_changed_and_the_run_is_whole_all_the_same) {
  constexpr int kDevices = 60'000;
  const AppliedRun run = applied({{{"task_resource.max.gpu", "1"}}}, "{}",
                                 {pod_task("", many(kDevices, "nvidia.com/mig-", "2"))});
  const int listed = run.explained.changes.size();
  BOOST_TEST_REQUIRE(run.explained.warnings.size() == 1U);
  BOOST_TEST(run.explained.warnings[0] ==
             std::to_string(kDevices + 1 - listed) + " more changes are not listed");
  BOOST_TEST(run.task_json().find("\"2\"") == std::string::npos);
}

BOOST_AUTO_TEST_CASE(is_bounded_where_there_is_much_to_warn_of) {
  constexpr int kDevices = 2'000;
  // Each asks for more than its own limit.
  const AppliedRun run = applied(
      {}, "{}",
      {pod_task(many(kDevices, "nvidia.com/mig-", "2"), many(kDevices, "nvidia.com/mig-", "1"))});
  const Lines& warnings = run.explained.warnings;
  BOOST_TEST_REQUIRE(!warnings.empty());
  BOOST_TEST(bytes_of(warnings) < 70'000U);
  BOOST_TEST(warnings.back() ==
             std::to_string(kDevices - (warnings.size() - 1)) + " more warnings are not listed");
}

BOOST_AUTO_TEST_CASE(ends_when_nobody_waits_for_it) {
  struct Late : std::runtime_error {
    using std::runtime_error::runtime_error;
  };
  flyteidl2::task::RunSpec run;
  TaskTemplates tasks;
  auto& limits = *tasks.Add()->mutable_container()->mutable_resources()->mutable_limits();
  for (int i = 0; i < 1'000; ++i) {
    auto& entry = *limits.Add();
    entry.set_name(static_cast<flyteidl2::core::Resources::ResourceName>(10 + i));
    entry.set_value("1");
  }
  const auto late = [] { throw Late("too late"); };
  BOOST_CHECK_THROW(apply_settings(ReadySettings({}, {}), &run, &tasks, nullptr, late), Late);
}

BOOST_AUTO_TEST_SUITE_END()

}  // namespace
}  // namespace writ
