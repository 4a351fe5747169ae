#include <boost/test/unit_test.hpp>

#include "events/errors.h"
#include "events/proof/envelope.h"
#include "events/proof/merkle.h"
#include "events/proof/signing_keys.h"
#include "schema/text/base64.h"
#include "tests/acceptance/support/api_client.h"
#include "tests/acceptance/support/local_postgres.h"
#include "tests/acceptance/support/log_checks.h"
#include "tests/acceptance/support/private_data.h"
#include "tests/acceptance/support/recipe.h"
#include "tests/acceptance/support/resources.h"
#include "tests/acceptance/support/tokens.h"
#include "tests/acceptance/support/watching.h"
#include "tests/acceptance/support/writ_process.h"

namespace writ::test {
namespace {

const HttpFields kKey = {{"Idempotency-Key", "before-the-dump"}};

Json first_create() { return create_json(key_json("a"), queue_settings("one")); }
Json update(long version) { return update_json(key_json("a"), queue_settings("two"), version); }

/// Three events, one of them remembered by its key.
void fill(ApiClient& client) {
  BOOST_REQUIRE(client.call("CreateSettings", first_create(), kKey).version() == 1);
  BOOST_REQUIRE(client.call("UpdateSettings", update(1)).version() == 2);
  BOOST_REQUIRE(
      client.call("CreateSettings", create_json(key_json(""), queue_settings("x"))).version() == 1);
}

void dump(const std::string& conninfo, const std::filesystem::path& file) {
  run_to_end({.arguments = {postgres_program("pg_dump"), "-Fc", "-f", file, "-d", conninfo}});
}

void restore(const std::string& conninfo, const std::filesystem::path& file,
             const std::vector<std::string>& options) {
  std::vector<std::string> arguments = {postgres_program("pg_restore"), "--exit-on-error", "-d",
                                        conninfo};
  arguments.insert(arguments.end(), options.begin(), options.end());
  arguments.push_back(file);
  run_to_end({.arguments = arguments});
}

std::string refusal(const std::string& conninfo, const std::string& sql) {
  try {
    query(conninfo, sql);
    return "not refused";
  } catch (const StorageError& error) {
    return error.sqlstate();
  }
}

/// Checks with the service's answers that each event is in the tree.
void check_proofs(ApiClient& client, int events) {
  const auto ask = [&](const std::string& method, int position) {
    return client
        .send("POST", "/writ.audit.v1.AuditService/" + method, "application/json",
              "{\"position\":" + std::to_string(position) + "}")
        .json();
  };
  const auto digest = [](const Json& base64) { return to_digest(*decode_base64(base64.text())); };
  for (int position = 1; position <= events; ++position) {
    const Json proof = ask("GetInclusionProof", position);
    Proof path;
    for (const Json& hash : proof.at("hashes").elements()) path.push_back(digest(hash));
    BOOST_TEST(verify_inclusion(position - 1, events,
                                leaf_hash(ask("GetEvent", position).at("envelope").text()), path,
                                digest(proof.at("root"))));
  }
}

/// The restored database has the log of the dump, and new events can be added.
void check_serves_on(const std::string& owner, const std::string& app) {
  BOOST_TEST(broken_invariants(owner) == std::vector<std::string>{},
             boost::test_tools::per_element());
  WritProcess writ({"--database-url", app, "--migrate-url", owner});
  ApiClient client(writ.port());
  BOOST_TEST(client.get("/readyz").body == "{\"ready\":true,\"headPosition\":\"3\"}\n");
  const auto replayed = client.call("CreateSettings", first_create(), kKey);
  BOOST_TEST(replayed.version() == 1);
  BOOST_TEST(client.call("UpdateSettings", update(1)).code() == "failed_precondition");
  BOOST_TEST(client.call("UpdateSettings", update(2)).version() == 3);
  BOOST_TEST(query_one(owner, "SELECT max(position) FROM writ.events") == "4");
  check_proofs(client, 4);
  BOOST_TEST(broken_invariants(owner) == std::vector<std::string>{},
             boost::test_tools::per_element());

  const std::string refused = "55000";
  const std::string not_allowed = "42501";
  for (const char* change :
       {"DELETE FROM writ.events", "TRUNCATE writ.events", "UPDATE writ.events SET actor = 'x'",
        "UPDATE writ.events SET payload = NULL", "DELETE FROM writ.commands",
        "UPDATE writ.commands SET first_position = 1"}) {
    BOOST_TEST_CONTEXT(change) {
      const std::string by_owner = refusal(owner, change);
      // Without its salt, an erasure is half an erasure.
      BOOST_TEST((by_owner == refused || by_owner == "23514"), by_owner);
      BOOST_TEST(refusal(app, change) == not_allowed);
    }
  }
  // Replication's way around triggers is blocked too.
  BOOST_TEST(refusal(owner, "SET session_replication_role = replica; DELETE FROM writ.events") ==
             refused);
  BOOST_TEST(query_one(owner, "SELECT count(*) FROM writ.events") == "4");
}

constexpr char kManual[] = "docs/operations/backup.md";

/// The secret of an administrator.
std::string make_token(const PrivateData& data) {
  std::string secret = run_writ({"token", "create", "--data-dir", data.path(), "--name", "ci",
                                 "--role", "admin", "--scope", "*"})
                           .out;
  secret.pop_back();
  return secret;
}

/// Runs the manual's first block after `text`.
void follow_manual(const std::string& text, const PrivateData& data) {
  // The tests start the server themselves.
  follow("writ() { [ $1 = serve ] || \"$PROGRAM\" \"$@\"; }\n" + recipe(kManual, text), data.path(),
         {{"PROGRAM", writ_program()}});
}

}  // namespace

BOOST_AUTO_TEST_SUITE(a_dump)

BOOST_AUTO_TEST_CASE(restored_into_a_fresh_server_serves_on) {
  const TestDatabase database;
  const TemporaryDirectory directory;
  {
    WritProcess writ(database);
    ApiClient client(writ.port());
    fill(client);
    dump(database.conninfo(), directory.path() / "dump");  // while the service runs
  }
  LocalPostgres fresh;
  query(fresh.conninfo(), "CREATE DATABASE restored");
  // This server does not have our roles; the first start creates them and grants their rights.
  restore(fresh.conninfo("restored"), directory.path() / "dump", {"--no-owner", "--no-acl"});
  check_serves_on(fresh.conninfo("restored"), fresh.conninfo("restored", "writ_app"));
}

BOOST_AUTO_TEST_CASE(restored_beside_the_original_keeps_owners_and_rights) {
  const TestDatabase database;
  const TemporaryDirectory directory;
  {
    WritProcess writ(database);
    ApiClient client(writ.port());
    fill(client);
  }
  dump(database.conninfo(), directory.path() / "dump");
  const auto beside = TestDatabase::empty();
  restore(beside.conninfo(), directory.path() / "dump", {});
  BOOST_TEST(query_one(beside.conninfo(),
                       "SELECT count(*) FROM pg_tables WHERE schemaname ="
                       " 'writ' AND tableowner <> 'writ_owner'") == "0");
  check_serves_on(beside.conninfo(), beside.conninfo({{"user", "writ_app"}}));
}

BOOST_AUTO_TEST_CASE(of_the_private_database_is_restored_by_the_documented_steps) {
  const PrivateData data;
  const HttpFields ci = Tokens::bearer(make_token(data));
  {
    WritProcess writ({"--data-dir", data.path()});
    ApiClient client(writ.port());
    client.always(ci);
    fill(client);
    follow_manual("## Back up", data);
    BOOST_TEST(writ.stop() == 0);
  }
  follow_manual("Stop the server, and restore", data);
  WritProcess writ({"--data-dir", data.path()});
  ApiClient client(writ.port());
  BOOST_TEST(client.call("UpdateSettings", update(2)).code() == "unauthenticated");
  client.always(ci);
  BOOST_TEST(client.call("UpdateSettings", update(2)).version() == 3);
  check_proofs(client, 4);
  BOOST_TEST(broken_invariants(data.conninfo()) == std::vector<std::string>{},
             boost::test_tools::per_element());
}

BOOST_AUTO_TEST_CASE(is_restored_into_a_new_directory_that_is_never_open_to_everybody) {
  const PrivateData lost, data;
  const HttpFields ci = Tokens::bearer(make_token(lost));
  {
    WritProcess writ({"--data-dir", lost.path()});
    ApiClient client(writ.port());
    client.always(ci);
    fill(client);
    follow_manual("## Back up", lost);
    BOOST_REQUIRE(client.call("UpdateSettings", update(2)).version() == 3);
    BOOST_TEST(writ.stop() == 0);
  }
  const std::filesystem::path from = lost.path(), to = data.path();
  std::filesystem::copy(from.parent_path() / "backup", to.parent_path() / "backup",
                        std::filesystem::copy_options::recursive);
  std::filesystem::create_directory(to);
  std::filesystem::copy_file(from / "checkpoint", to / "checkpoint");
  follow_manual("### Restore into a new data directory", data);
  WritProcess writ({"--data-dir", to});
  BOOST_TEST(query_one(data.conninfo(),
                       "SELECT envelope::jsonb #>> '{detail,checkpoint_size}' FROM writ.events "
                       "WHERE type = 'log.accepted'") == "4");
  ApiClient client(writ.port());
  BOOST_TEST(client.call("CreateSettings", first_create()).code() == "unauthenticated");
  client.always(ci);
  BOOST_TEST(client.call("UpdateSettings", update(2)).version() == 3);
  check_proofs(client, 5);
}

BOOST_AUTO_TEST_CASE(older_than_the_last_checkpoint_is_refused_with_the_way_on) {
  const auto database = TestDatabase::empty();
  const TemporaryDirectory directory;
  make_signing_key(directory.path() / "key");
  const auto options_for = [&](const TestDatabase& served) {
    std::vector<std::string> options = on(served);
    options.insert(options.end(), {"--signing-key", directory.path() / "key", "--data-dir",
                                   directory.path() / "data"});
    return options;
  };
  {
    WritProcess writ(options_for(database));
    ApiClient client(writ.port());
    fill(client);
    dump(database.conninfo(), directory.path() / "dump");
    BOOST_REQUIRE(client.call("UpdateSettings", update(2)).version() == 3);
    BOOST_TEST(writ.stop() == 0);
  }
  const auto restored = TestDatabase::empty();
  restore(restored.conninfo(), directory.path() / "dump", {});
  std::vector<std::string> arguments = options_for(restored);
  arguments.insert(arguments.begin(), {"serve", "--listen", "127.0.0.1:0"});
  const WritRun refused = run_writ(arguments);
  BOOST_TEST(refused.status == 1);
  BOOST_TEST(refused.err.find("ends at position 3, behind the checkpoint that was signed at"
                              " position 4") != std::string::npos,
             refused.err);
  BOOST_TEST(refused.err.find("writ accept-log") != std::string::npos, refused.err);
  arguments.erase(arguments.begin(), arguments.begin() + 3);
  arguments.insert(arguments.begin(), {"accept-log", "--reason", "the disk is gone"});
  const WritRun accepted = run_writ(arguments);
  BOOST_TEST(accepted.status == 0, accepted.err);
  WritProcess writ(options_for(restored));
  ApiClient client(writ.port());
  BOOST_TEST(client.call("UpdateSettings", update(2)).version() == 3);
  check_proofs(client, 5);
}

BOOST_AUTO_TEST_CASE(that_was_restored_and_accepted_ends_what_resumes_from_before) {
  const auto database = TestDatabase::empty(), restored = TestDatabase::empty();
  const TemporaryDirectory directory;
  make_signing_key(directory.path() / "key");
  const DefinitionFiles definitions;
  const auto options_for = [&](const TestDatabase& served) {
    std::vector<std::string> options = on(served);
    options.insert(options.end(), {"--signing-key", directory.path() / "key", "--data-dir",
                                   directory.path() / "data"});
    return options;
  };
  const auto note = [](const std::string& name, const std::string& text) {
    return R"({"metadata":{"name":")" + name + R"("},"spec":{"text":")" + text + R"("}})";
  };
  const auto watch_notes = [](ResourceClient& client, const std::string& version) {
    return client.get(note_path("v1") + "?watch=true&timeoutSeconds=1&resourceVersion=" + version);
  };
  Watched before;
  std::string version, page, cursor;
  {
    WritProcess writ(definitions.with(options_for(database)));
    ResourceClient client(writ.port());
    fill(client.http);
    dump(database.conninfo(), directory.path() / "dump");
    BOOST_REQUIRE(client.http.call("UpdateSettings", update(2)).version() == 3);
    version = version_of(client.call("POST", note_path("v1"), note("one", "lost")));
    BOOST_REQUIRE(client.call("POST", note_path("v1"), note("two", "lost")).status == 201);
    BOOST_TEST(watch_notes(client, version).status == 200);
    page = text_at(client.get(note_path("v1") + "?limit=1").json(), {"metadata", "continue"});
    cursor = text_at(client.http
                         .send("POST", "/writ.audit.v1.AuditService/ListChanges",
                               "application/json", R"({"pageSize":1})")
                         .json(),
                     {"nextCursor"});
    Watch watch(writ.port(), 0);
    BOOST_REQUIRE(watch.until([](const Watched& told) { return told.positions.size() >= 4; }));
    before = watch.stop();
    BOOST_TEST(writ.stop() == 0);
  }
  restore(restored.conninfo(), directory.path() / "dump", {});
  std::vector<std::string> accept = options_for(restored);
  accept.insert(accept.begin(), {"accept-log", "--reason", "the disk is gone"});
  const WritRun accepted = run_writ(accept);
  BOOST_REQUIRE_MESSAGE(accepted.status == 0, accepted.err);

  WritProcess writ(definitions.with(options_for(restored)));
  ResourceClient client(writ.port());
  // The same positions again, for other changes.
  const std::string again = version_of(client.call("POST", note_path("v1"), note("one", "again")));
  for (int i = 0; i < 4; ++i)
    BOOST_REQUIRE(client.http.call("UpdateSettings", update(2 + i)).version() == 3 + i);

  Watch resumed(writ.port(), before.resume, Json::object(), {}, before.past);
  const Watched refused = resumed.end();
  BOOST_TEST(refused.code == "failed_precondition");
  BOOST_TEST(refused.message.find("restored from a backup") != std::string::npos, refused.message);
  BOOST_TEST(refused.message.find("read the settings again") != std::string::npos);
  const HttpAnswer expired = watch_notes(client, version);
  BOOST_TEST(error_text(expired) == "410 Expired ResourceExpired");
  BOOST_TEST(expired.body.find("list again") != std::string::npos, expired.body);
  BOOST_TEST(client.get(note_path("v1") + "?limit=1&continue=" + page).status == 400);
  const HttpAnswer next = client.http.send("POST", "/writ.audit.v1.AuditService/ListChanges",
                                           "application/json", R"({"cursor":")" + cursor + "\"}");
  BOOST_TEST(next.body.find("before a backup was restored") != std::string::npos, next.body);
  // No change of this object is lost, either: it differs from the one that the clients read.
  const std::string patch = R"({"metadata":{"resourceVersion":")" + version + "\"}}";
  BOOST_TEST(client.call("PATCH", note_path("v1", "one"), patch).status == 409);

  BOOST_TEST(std::stol(again) > std::stol(version));
  BOOST_TEST(version_of(client.get(note_path("v1", "one"))) == again);
  BOOST_TEST(watch_notes(client, again).status == 200);
  BOOST_TEST(client.get(note_path("v1", "one") + "?at=" + again).status == 200);
  BOOST_TEST(client
                 .call("PATCH", note_path("v1", "one"),
                       R"({"metadata":{"resourceVersion":")" + again + R"("},"spec":{"text":"x"}})")
                 .status == 200);
  Watch fresh(writ.port(), -1);
  BOOST_REQUIRE(fresh.begins());
  const Watched now = fresh.stop();
  BOOST_TEST(now.past != before.past);
  Watch goes_on(writ.port(), now.resume, Json::object(), {}, now.past);
  BOOST_TEST(goes_on.begins());
}

BOOST_AUTO_TEST_CASE(of_a_program_before_the_tree_gets_its_tree_and_serves_on) {
  // 310 events of 5 records, written by the last program that knew no tree.
  const auto database = TestDatabase::empty();
  restore(database.conninfo(),
          WRIT_SOURCE_DIR "/tests/acceptance/operations/dumps/before_tree.dump",
          {"--no-owner", "--no-acl"});
  WritProcess writ(database);
  ApiClient client(writ.port());
  BOOST_TEST(broken_invariants(database.conninfo()) == std::vector<std::string>{},
             boost::test_tools::per_element());
  BOOST_TEST(query_one(database.conninfo(), "SELECT count(*) FROM writ.tiles") == "1");
  check_proofs(client, 310);
  const auto replayed =
      client.call("CreateSettings", create_json(key_json("d0"), queue_settings("q0")),
                  {{"Idempotency-Key", "k0"}});
  BOOST_TEST(replayed.version() == 1);
  BOOST_TEST(client.call("UpdateSettings", update_json(key_json("d0"), queue_settings("new"), 62))
                 .version() == 63);
  BOOST_TEST(broken_invariants(database.conninfo()) == std::vector<std::string>{},
             boost::test_tools::per_element());
}

BOOST_AUTO_TEST_SUITE_END()

}  // namespace writ::test
