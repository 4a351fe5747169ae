#include "events/database/connection.h"

#include <libpq-fe.h>
#include <poll.h>
#include <sys/socket.h>

#include <map>
#include <memory>
#include <utility>

namespace writ {
namespace {

// One statement, so that a connection costs only one more round trip. It counts the connections
// that have used the session: a new or a cleaned session has no mark yet.
constexpr char kBeginSession[] = R"sql(
SELECT set_config('writ.connections', coalesce(current_setting('writ.connections', true), '') || '+', false),
       set_config('synchronous_commit', 'on', false),
       set_config('default_transaction_isolation', 'read committed', false),
       set_config('idle_in_transaction_session_timeout', '10s', false),
       set_config('statement_timeout', '30s', false),
       set_config('lock_timeout', '10s', false),
       set_config('timezone', 'UTC', false),
       set_config('search_path', 'writ', false),
       -- How values are written and read as text. The database may have others for its other users.
       set_config('bytea_output', 'hex', false),
       set_config('standard_conforming_strings', 'on', false),
       set_config('datestyle', 'ISO, MDY', false),
       set_config('intervalstyle', 'postgres', false),
       set_config('extra_float_digits', '1', false),
       set_config('array_nulls', 'on', false),
       set_config('transform_null_equals', 'off', false),
       -- Every statement is planned once: planning the append anew would cost more than running it.
       set_config('plan_cache_mode', 'force_generic_plan', false),
       -- Tables that were never analysed seem large; compiling a statement takes up to a second.
       set_config('jit', 'off', false))sql";
constexpr std::string_view kFirstConnection = "+";

constexpr char kSharedSession[] =
    "the database is behind a proxy that shares sessions between connections, and Writ needs one "
    "for each: let it pool by session (PgBouncer: pool_mode = session)";

std::string quoted(const std::string& value) {
  std::string out = "'";
  for (const char c : value) {
    if (c == '\'' || c == '\\') out += '\\';
    out += c;
  }
  return out + "'";
}

/// One line, without libpq's trailing line feeds.
std::string one_line(std::string text) {
  while (!text.empty() && (text.back() == '\n' || text.back() == ' ')) text.pop_back();
  for (char& c : text)
    if (c == '\n' || c == '\r' || c == '\t') c = ' ';
  return text;
}

/// What libpq says about a text it cannot read, without the text itself, which may hold a password.
std::string without_quotation(const std::string& why) {
  for (std::size_t quote = why.find('"'); quote != std::string::npos;) {
    const bool one_character = quote + 2 < why.size() && why[quote + 2] == '"';  // "=" or "]"
    if (!one_character) return why.substr(0, quote) + "...";
    quote = why.find('"', quote + 3);
  }
  return why;
}

bool says_connection_lost(const std::string& sqlstate) {
  // 08: connection exceptions; 57P0x: shut down, crash recovery, not yet accepting connections;
  // 25P03: our own idle_in_transaction_session_timeout, which ends the session.
  return sqlstate.starts_with("08") || sqlstate.starts_with("57P") || sqlstate == "25P03";
}

/// libpqxx 6.4 does not set this code.
std::string sqlstate_of(const pqxx::sql_error& error) {
  if (dynamic_cast<const pqxx::insufficient_privilege*>(&error) != nullptr) return "42501";
  return error.sqlstate();
}

}  // namespace

std::string with_session_settings(const std::string& conninfo) {
  char* error = nullptr;
  const std::unique_ptr<PQconninfoOption, decltype(&PQconninfoFree)> parsed(
      PQconninfoParse(conninfo.c_str(), &error), &PQconninfoFree);
  if (!parsed) {
    const std::string why = error != nullptr ? without_quotation(one_line(error)) : "out of memory";
    PQfreemem(error);
    throw StartError("the database URL is malformed: " + why);
  }
  std::map<std::string, std::string> values = {
      {"application_name", "writ"}, {"connect_timeout", "5"}, {"tcp_user_timeout", "10000"}};
  for (const PQconninfoOption* option = parsed.get(); option->keyword != nullptr; ++option)
    if (option->val != nullptr) values[option->keyword] = option->val;
  values["client_encoding"] = "UTF8";
  std::string out;
  for (const auto& [keyword, value] : values) {
    if (!out.empty()) out += ' ';
    out += keyword + '=' + quoted(value);
  }
  return out;
}

std::string role_of(const std::string& conninfo) {
  // The role may come from the environment or a service file, which libpq reads only to connect.
  const std::unique_ptr<PGconn, decltype(&PQfinish)> connection(PQconnectStart(conninfo.c_str()),
                                                                &PQfinish);
  const char* role = PQuser(connection.get());
  return role == nullptr ? "" : role;
}

void check_sessions(const std::string& conninfo) {
  Connection first(conninfo);
  const Connection second(conninfo);  // a proxy may give it the first one's session
  // A proxy may also clean the session after each transaction.
  if (first.exec("SELECT current_setting('writ.connections', true)")[0][0].c_str() !=
      kFirstConnection)
    throw SharedSession(kSharedSession);
}

Connection::Connection(const std::string& conninfo, std::chrono::milliseconds patience) {
  try {
    connection_ = std::make_unique<pqxx::connection>(conninfo);
#if PQXX_VERSION_MAJOR < 7
    // libpqxx 6.4 would reconnect in the middle of a transaction.
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wdeprecated-declarations"
    connection_->inhibit_reactivation(true);
#pragma GCC diagnostic pop
    // Notices go to the server's log; libpqxx would print them on our stderr.
    connection_->set_verbosity(pqxx::connection_base::terse);
#else
    connection_->set_verbosity(pqxx::error_verbosity::terse);
#endif
    begin_session(patience);
  } catch (const pqxx::failure& e) {
    throw ConnectionLost(one_line(e.what()));
  }
}

void Connection::begin_session(std::chrono::milliseconds patience) {
  pqxx::nontransaction work(*connection_);
  pqxx::pipeline sent(work);
  const auto statement = sent.insert(kBeginSession);
  // A proxy accepts connections even while it has no session for them.
  pollfd answer{connection_->sock(), POLLIN, 0};
  const bool late = poll(&answer, 1, static_cast<int>(patience.count())) == 0;
  if (late) cut();
  try {
    if (sent.retrieve(statement)[0][0].c_str() != kFirstConnection)
      throw SharedSession(kSharedSession);
  } catch (const pqxx::failure&) {
    if (late) throw ConnectionLost("the database takes connections, but does not answer");
    throw;
  }
}

void Connection::prepare(const std::string& name, const std::string& sql) {
  statements_.try_emplace(name, sql);
}

void Connection::prepare_now(const std::string& name) {
  std::string& sql = statements_.at(name);
  if (sql.empty()) return;
  guard([&] {
    connection_->prepare(name, sql);
#if PQXX_VERSION_MAJOR < 7
    connection_->prepare_now(name);
#endif
  });
  sql.clear();
}

pqxx::result Connection::exec(const std::string& sql) {
  return guarded([&](pqxx::nontransaction& work) { return work.exec(sql); });
}

pqxx::result Connection::exec_params(const std::string& sql, const std::vector<std::string>& args) {
  return guarded([&](pqxx::nontransaction& work) {
    return work.exec_params(sql, pqxx::prepare::make_dynamic_params(args));
  });
}

/// Counts the bytes that libpqxx reads from the connection.
class Connection::Listener : public pqxx::notification_receiver {
 public:
  Listener(pqxx::connection& connection, const std::string& channel)
      : pqxx::notification_receiver(connection, channel) {}
  void operator()(const std::string&, int) override { heard_ = true; }
  bool take() { return std::exchange(heard_, false); }

 private:
  bool heard_ = false;
};

Connection::~Connection() = default;

void Connection::listen(const std::string& channel) {
  guard([&] { listener_ = std::make_unique<Listener>(*connection_, channel); });
}

bool Connection::wait_for_notification(std::chrono::milliseconds at_most) {
  guard([&] {
    connection_->await_notification(at_most.count() / 1000, at_most.count() % 1000 * 1000);
  });
  return listener_->take();
}

bool Connection::usable() const {
  if (!usable_ || !connection_->is_open()) return false;
  // While no statement runs, there is only one thing to read: why the server ended the session.
  pollfd socket{connection_->sock(), POLLIN, 0};
  return poll(&socket, 1, 0) == 0;
}

void Connection::cut() noexcept { shutdown(connection_->sock(), SHUT_RDWR); }

pqxx::result Connection::guarded(const std::function<pqxx::result(pqxx::nontransaction&)>& run) {
  pqxx::result rows;
  guard([&] {
    pqxx::nontransaction work(*connection_);
    rows = run(work);
  });
  return rows;
}

void Connection::guard(const std::function<void()>& run) {
  try {
    run();
  } catch (const pqxx::statement_completion_unknown& e) {
    usable_ = false;
    throw ConnectionLost(one_line(e.what()));
  } catch (const pqxx::sql_error& e) {
    const std::string sqlstate = sqlstate_of(e);
    if (connection_->is_open() && !sqlstate.empty() && !says_connection_lost(sqlstate))
      throw StorageError(one_line(e.what()), sqlstate);
    usable_ = false;
    throw ConnectionLost(one_line(e.what()));
#if PQXX_VERSION_MAJOR < 7  // from 7 on, it is an sql_error
  } catch (const pqxx::transaction_rollback& e) {
    throw StorageError(one_line(e.what()), "40000");
#endif
  } catch (const pqxx::failure& e) {
    usable_ = false;
    throw ConnectionLost(one_line(e.what()));
  }
}

}  // namespace writ
