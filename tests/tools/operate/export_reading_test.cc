// Commands that read a server's history can read an export, and print the same.

#include <boost/test/unit_test.hpp>
#include <regex>

#include "tests/acceptance/support/tokens.h"
#include "tests/tools/client/fixture.h"

namespace writ::test {

BOOST_FIXTURE_TEST_SUITE(an_export, ClientFixture)

BOOST_AUTO_TEST_CASE(says_the_same_as_the_server_that_it_is_of) {
  ok({"set", "task_resource.max.gpu=4", "labels.team=ml", "-m", "ceilings"});
  ok({"set", "-d", "production", "task_resource.max.gpu=8"});
  ok({"set", "-d", "production", "-p", "recsys", "labels.tier=1"});
  ok({"unset", "-d", "production", "labels"});
  ok({"set", "-d", "production", "task_resource.max.gpu=16", "-m", "a node"});
  ok({"revert", "-d", "production", "--to-version", "1"});
  const std::string log = file("log.jsonl", ok({"export"}));
  // `3 s ago` changes with time, and so does the width of columns.
  const auto without_ago = [](std::string text) {
    text = std::regex_replace(text, std::regex(R"(\((now|\d+ (s|min) ago)\))"), "");
    return std::regex_replace(text, std::regex(" +"), " ");
  };
  for (const Arguments& command : {
           Arguments{"log"},
           Arguments{"log", "--limit", "2"},
           Arguments{"log", "--limit", "0", "--oldest-first"},
           Arguments{"log", "-d", "production", "--below"},
           Arguments{"log", "--path", "task_resource.max"},
           Arguments{"log", "--actor", "nobody"},
           Arguments{"log", "--since", "1h", "-o", "json"},
           Arguments{"show", "5"},
           Arguments{"show", "2", "-o", "yaml"},
           Arguments{"blame", "-d", "production", "-p", "recsys"},
           Arguments{"blame", "-d", "production", "--at", "5", "task_resource"},
           Arguments{"diff", "-d", "production", "v1", "v3"},
           Arguments{"diff", "-d", "production", "--effective", "1", "5"},
           Arguments{"diff", "-d", "production", "1h"},
       }) {
    Arguments offline = command;
    offline.insert(offline.end(), {"--from-export", log});
    const WritRun read = run(offline, {{"WRIT_URL", "http://127.0.0.1:1"}});
    BOOST_TEST_CONTEXT(command[0] << " " << command.back()) {
      BOOST_TEST(read.status == 0, read.err);
      BOOST_TEST(without_ago(read.out) == without_ago(ok(command)));
    }
  }
}

BOOST_AUTO_TEST_CASE(refuses_as_a_server_does_what_it_does_not_have) {
  ok({"set", "labels.team=ml"});
  const std::string log = file("log.jsonl", ok({"export"}));
  const struct {
    const char* name;
    Arguments command;
    int status;
    const char* says;
  } rows[] = {
      {"the future", {"show", "9", "--from-export", log}, 3, "is in the future"},
      {"no version", {"diff", "v7", "--from-export", log}, 5, "the export has 1 of this record"},
      {"another file", {"log", "--from-export", "/etc/hostname"}, 2, "is not an export"},
      {"a cut one",
       {"log", "--from-export",
        file("cut", contents_of(log).substr(0, contents_of(log).find('\n') + 1))},
       2,
       "was cut off"},
      {"no file", {"log", "--from-export", "/nowhere"}, 2, "cannot read /nowhere"},
      {"a bad path", {"blame", "labls", "--from-export", log}, 2, "labels"},
  };
  for (const auto& row : rows) BOOST_TEST_CONTEXT(row.name) {
      const WritRun done = run(row.command);
      BOOST_TEST(done.status == row.status, done.err);
      BOOST_TEST(done.err.find(row.says) != std::string::npos, done.err);
    }
}

BOOST_AUTO_TEST_CASE(tells_what_was_erased_as_erased) {
  ok({"set", "labels.secret=a"});
  ok({"set", "labels.secret=b"});
  ok({"erase", "--position", "1", "-m", "a secret"});
  const std::string log = file("log.jsonl", ok({"export"}));
  const std::string told = ok({"log", "--from-export", log});
  BOOST_TEST(told.find("(the content was erased)") != std::string::npos, told);
  BOOST_TEST(told.find("log.erased") != std::string::npos, told);
  const WritRun past = run({"diff", "1", "2", "--from-export", log});
  BOOST_TEST(past.status == 3, past.err);
  BOOST_TEST(past.err.find("the content at position 1 was erased") != std::string::npos, past.err);
  BOOST_TEST(run({"blame", "--from-export", log}).status == 0);
}

BOOST_AUTO_TEST_CASE(is_for_auditors_of_everything) {
  ok({"set", "labels.team=ml"});
  Tokens tokens;
  tokens.create("auditor", "auditor", "*");
  tokens.create("local", "auditor", "production");
  tokens.create("viewer", "viewer", "*");
  WritProcess guarded(tokens.with(on(database)));
  const std::string there = "http://127.0.0.1:" + std::to_string(guarded.port());
  for (const auto& [who, status] : {std::pair("auditor", 0), {"local", 6}, {"viewer", 6}})
    for (const char* command : {"export", "verify"}) {
      const WritRun done =
          run({command}, {{"WRIT_URL", there}, {"WRIT_TOKEN", tokens.secret(who)}});
      BOOST_TEST(done.status == status, who << " " << command << ": " << done.err);
    }
  BOOST_TEST(
      run({"rebuild", "settings"}, {{"WRIT_URL", there}, {"WRIT_TOKEN", tokens.secret("auditor")}})
          .status == 6);
}

BOOST_AUTO_TEST_SUITE_END()

}  // namespace writ::test
