// Changes made by hand neither lose data nor mislead.

#include <boost/test/unit_test.hpp>
#include <iterator>
#include <regex>
#include <sstream>

#include "tests/acceptance/support/tokens.h"
#include "tests/tools/client/fixture.h"

namespace writ::test {
namespace {

/// The arguments of the command in backticks, "" when there is none.
Arguments way_back(const std::string& text) {
  std::smatch command;
  BOOST_REQUIRE_MESSAGE(std::regex_search(text, command, std::regex("`writ ([^`]+)`")), text);
  std::istringstream words(command[1].str());
  return {std::istream_iterator<std::string>(words), {}};
}

}  // namespace

BOOST_FIXTURE_TEST_SUITE(by_hand, ClientFixture)

BOOST_AUTO_TEST_CASE(a_write_tells_what_is_in_effect_where_that_is_another_thing) {
  ok({"set", "task_resource.max.gpu=4", "labels.team=ml", "labels.tier=1"});
  ok({"set", "-d", "production", "task_resource.max.gpu=8", "run.default_queue=fast"});
  const struct {
    const char* name;
    Arguments before, command;
    std::string says;
  } rows[] = {
      {"a ceiling that is unset",
       {"set", "pod_template_name=a"},
       {"unset", "task_resource.max.gpu"},
       "no task_resource.max.gpu at production/x now, so nothing limits it; `writ inherit -d "
       "production -p x task_resource.max.gpu` restores 8 from production\n"},
      {"a map that is unset",
       {"set", "labels.own=1"},
       {"unset", "labels"},
       "no labels at production/x now; `writ inherit -d production -p x labels` restores "
       "labels[\"team\"]: ml from instance, labels[\"tier\"]: 1 from instance\n"},
      {"an entry of a map that was unset",
       {"unset", "labels"},
       {"set", "labels.own=1"},
       "in effect at production/x now: labels[\"team\"]: ml from instance, labels[\"tier\"]: 1 "
       "from instance; `writ revert -d production -p x --to-version "},
      {"what is inherited again",
       {"set", "run.default_queue=own"},
       {"inherit", "run.default_queue"},
       "in effect at production/x now: run.default_queue: fast from production; `writ revert"},
  };
  for (const auto& row : rows) BOOST_TEST_CONTEXT(row.name) {
      const auto at_project = [](Arguments arguments) {
        arguments.insert(arguments.begin() + 1, {"-d", "production", "-p", "x"});
        return arguments;
      };
      ok(at_project({"inherit", "labels", "task_resource.max.gpu", "run.default_queue"}));
      ok(at_project(row.before));
      const std::string before = effective("production", "x");
      const std::string out = ok(at_project(row.command));
      BOOST_TEST(has(out, row.says), out);
      BOOST_TEST(effective("production", "x") != before);
      ok(way_back(out));
      const bool was_own = has(row.says, "restores") && row.before.back() == "labels.own=1";
      if (!was_own) BOOST_TEST(effective("production", "x") == before);
    }
  const WritRun json = run({"unset", "-d", "production", "task_resource.max.gpu", "-o", "json"});
  BOOST_TEST(has(json.err, "writ: no task_resource.max.gpu at production now"), json.err);
  BOOST_TEST(ok({"set", "-d", "production", "task_resource.max.gpu=2"}) ==
             "~ task_resource.max.gpu: ~unset -> 2\nproduction: version 3\n");
}

BOOST_AUTO_TEST_CASE(a_name_that_is_spelt_wrongly_is_told) {
  ok({"set", "-d", "production", "-p", "analytics", "labels.team=ml"});
  ok({"set", "-d", "staging", "labels.team=ml"});
  const std::string run_yaml = file("run.yaml", "tasks: []");
  const struct {
    const char* name;
    Arguments scope;
    const char* meant;  // "" for nothing
  } rows[] = {
      {"a domain",
       {"-d", "prodcution"},
       "nothing was ever set at prodcution; did you mean production?"},
      {"a domain of a project",
       {"-d", "prodcution", "-p", "analytics"},
       "at prodcution/analytics; did you mean production/analytics?"},
      {"a project",
       {"-d", "production", "-p", "analytcis"},
       "at production/analytcis; did you mean production/analytics?"},
      {"a domain that only has a project", {"-d", "production"}, ""},
      {"one that has settings", {"-d", "staging"}, ""},
      {"another name", {"-d", "research"}, ""},
      {"another project", {"-d", "production", "-p", "vision"}, ""},
      {"the instance", {}, ""},
  };
  for (const auto& row : rows)
    for (Arguments command : {Arguments{"get"}, Arguments{"get", "-o", "json"}, Arguments{"blame"},
                              Arguments{"apply", run_yaml}})
      BOOST_TEST_CONTEXT(row.name << ", " << command[0]) {
        command.insert(command.end(), row.scope.begin(), row.scope.end());
        const WritRun done = run(command);
        BOOST_TEST(done.status == 0, done.err);
        BOOST_TEST(has(done.err, row.meant), done.err);
        if (*row.meant == '\0') BOOST_TEST(done.err.empty(), done.err);
      }
  for (const char* domain : {"prodcution", "prod"})
    BOOST_TEST(has(run({"log", "-d", domain}).err, "did you mean production?"));
  BOOST_TEST(has(run({"set", "-d", "stagign", "labels.a=b"}).err, "did you mean staging?"));
  BOOST_TEST(run({"get", "-d", "stagign"}).err.empty());
}

BOOST_AUTO_TEST_CASE(a_line_break_and_its_escape_are_told_apart) {
  ok({"set", "environment_variables.A=a\nb"});
  BOOST_TEST(ok({"set", R"(environment_variables.A=a\nb)"}) ==
             "~ environment_variables[\"A\"]: \"a\\nb\" -> a\\nb\ninstance: version 2\n");
  BOOST_TEST(ok({"set", R"(environment_variables.A="a\nb")"}) ==
             "~ environment_variables[\"A\"]: a\\nb -> \"\\\"a\\\\nb\\\"\"\ninstance: version 3\n");
}

BOOST_AUTO_TEST_CASE(a_time_that_is_printed_is_taken_and_has_the_change_in_effect) {
  ok({"set", "run.default_queue=a"});
  std::smatch printed;
  const std::string log = ok({"log"});
  BOOST_REQUIRE(std::regex_search(log, printed, std::regex(R"(\d{4}-\S+ \S+Z)")));
  // On a terminal, `log` also prints how long ago.
  for (const std::string& time : {printed.str(), printed.str() + " (2 s ago)"}) {
    BOOST_TEST(has(ok({"get", "--at", time}), "run.default_queue"), time);
    BOOST_TEST(has(ok({"log", "--since", time}), "run.default_queue"), time);
  }
}

BOOST_AUTO_TEST_CASE(help_says_what_a_command_is_about_without_a_domain) {
  BOOST_TEST(has(ok({"log", "--help"}), "without it, all changes"));
  BOOST_TEST(has(ok({"get", "--help"}), "without it, the instance"));
}

BOOST_AUTO_TEST_CASE(who_may_not_write_is_told_the_role_that_writing_needs) {
  Tokens tokens;
  tokens.create("eve", "viewer", "staging");
  tokens.create("ann", "viewer", "*");
  WritProcess guarded(tokens.with(on(database)));
  for (const std::string who : {"eve", "ann"})
    for (const Arguments& command :
         {Arguments{"set", "-d", "production", "labels.a=b"},
          Arguments{"revert", "-d", "production", "--to-version", "1"}}) {
      const WritRun done =
          run(command, {{"WRIT_URL", "http://127.0.0.1:" + std::to_string(guarded.port())},
                        {"WRIT_TOKEN", tokens.secret(who)}});
      const bool has_no_record = who == "ann" && command[0] == "revert";
      BOOST_TEST(done.status == (has_no_record ? 5 : 6), done.err);
      if (has_no_record) continue;
      BOOST_TEST(has(done.err, "needs the role editor on production"), done.err);
      BOOST_TEST(!has(done.err, "needs the role viewer"), done.err);
    }
}

BOOST_AUTO_TEST_CASE(a_run_that_a_ceiling_lowers_is_told_so_in_one_line) {
  ok({"set", "-d", "production", "task_resource.max.gpu=16"});
  const auto asks_for = [&](const std::string& gpus) {
    return file("run.yaml", "tasks: [{container: {resources: {requests: [{name: GPU, value: " +
                                gpus + "}], limits: [{name: GPU, value: " + gpus + "}]}}}]");
  };
  const WritRun capped = run({"apply", asks_for("20"), "-d", "production"});
  BOOST_TEST(capped.status == 0);
  BOOST_TEST(capped.err == "capped: gpu 20 -> 16, by production\n");
  const WritRun check = run({"apply", asks_for("20"), "-d", "production", "--check"});
  BOOST_TEST(check.status == 9);
  BOOST_TEST(check.err == capped.err);
  BOOST_TEST(!has(check.out, "runSpec"), check.out);
  const WritRun fits = run({"apply", asks_for("16"), "-d", "production", "--check"});
  BOOST_TEST(fits.status == 0);
  BOOST_TEST(fits.err.empty(), fits.err);
  // The sample in the help is one that can be used.
  const std::string help = ok({"apply", "--help"});
  const std::size_t begin = help.find("  runSpec:"), end = help.find("\n\n", begin);
  BOOST_REQUIRE(begin != std::string::npos);
  const std::string sample = file("sample.yaml", help.substr(begin, end - begin));
  BOOST_TEST(run({"apply", sample, "-d", "production"}).err ==
             "capped: gpu 20 -> 16, by production\n");
}

BOOST_AUTO_TEST_SUITE_END()

}  // namespace writ::test
