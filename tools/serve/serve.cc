#include "tools/serve/serve.h"

#include <google/protobuf/stubs/logging.h>
#include <malloc.h>

#include <algorithm>
#include <atomic>
#include <condition_variable>
#include <memory>
#include <mutex>
#include <string_view>
#include <thread>
#include <vector>

#include "events/database/connection_pool.h"
#include "events/database/migrator.h"
#include "events/log/continuity.h"
#include "events/log/history.h"
#include "events/log/sequencer.h"
#include "events/log/state_query.h"
#include "events/log/state_reader.h"
#include "events/private_postgres/cluster_home.h"
#include "projections/changes/leaf_origins.h"
#include "projections/replay/continuous_check.h"
#include "projections/settings/reader.h"
#include "projections/settings/table.h"
#include "schema/json/protojson.h"
#include "service/admin/service.h"
#include "service/audit/proof.h"
#include "service/audit/service.h"
#include "service/audit/watch.h"
#include "service/console/service.h"
#include "service/http/open_files.h"
#include "service/http/server.h"
#include "service/identity/authenticator.h"
#include "service/identity/method_access.h"
#include "service/identity/service.h"
#include "service/monitoring/health.h"
#include "service/monitoring/log_metrics.h"
#include "service/monitoring/request_log.h"
#include "service/monitoring/request_metrics.h"
#include "service/openapi/document.h"
#include "service/resources/deletion_worker.h"
#include "service/resources/http.h"
#include "service/resources/record_definitions.h"
#include "service/resources/types.h"
#include "service/rpc/reflection.h"
#include "service/runs/service.h"
#include "service/settings/error_translation.h"
#include "service/settings/schema.h"
#include "service/settings/scopes.h"
#include "service/settings/service.h"
#include "tools/client/kinds.h"
#include "tools/operate/checkpoint_file.h"
#include "tools/operate/database.h"
#include "tools/operate/definitions.h"
#include "tools/serve/commit.h"
#include "tools/serve/last_resort.h"
#include "tools/serve/operator_log.h"
#include "tools/terminal/exit_codes.h"
#include "tools/terminal/stop_signals.h"

namespace writ {
namespace {

constexpr std::size_t kOtherFiles =
    64;  // beside connections: the database, standard streams, libraries
constexpr int kLargeBlock = 1024 * 1024;                 // given back to the system when freed
constexpr std::size_t kAuditConnections = 4;             // questions about the past at a time
constexpr std::chrono::milliseconds kGrace{10'000};      // for requests in flight when told to stop
constexpr std::chrono::milliseconds kAfterGrace{3'000};  // for the rest to end
constexpr std::chrono::milliseconds kLookForTokens{500};

auto to_tell_failures(OperatorLog& log) {
  return [&log](std::string_view request, std::string_view what) {
    log.tell("request " + std::string(request) + ": " + std::string(what));
  };
}

auto to_warn(OperatorLog& log) {
  return [&log](const std::string& line) { log.warn(line); };
}

std::vector<std::string> start_warnings(const std::string& serving) {
  if (log_is_protected(serving)) return {};
  return {
      "the serving role may change the log, so only triggers keep it append-only; serve as "
      "another role and give the owner as --migrate-url"};
}

/// Names that nobody else can give to this server's address. Includes addresses: a web page that
/// was loaded from one has another origin, and is refused for that.
bool is_own_host(const ServeOptions& options, std::string_view host) {
  static const AddressRange every_address = AddressRange::parse("::/0");
  return is_loopback_name(host) || (options.allow_anonymous && every_address.contains(host)) ||
         std::any_of(options.allowed_hosts.begin(), options.allowed_hosts.end(),
                     [&](const std::string& name) { return equals_ignore_case(name, host); });
}

RouterOptions router_options(const ServeOptions& options, const Authenticator& authenticator,
                             OperatorLog& log) {
  RouterOptions router;
  router.max_message_bytes = options.max_body_bytes;
  router.allowed_origins = options.allowed_origins;
  router.identify = [&](const HttpRequest& request) { return authenticator.identify(request); };
  router.only_own_pages = [&] { return authenticator.anonymous(); };
  router.is_own_host = [&](std::string_view host) { return is_own_host(options, host); };
  // Probes and scrapers use DNS names. A server with tokens serves these to anybody, too.
  if (options.allow_anonymous)
    router.any_host_paths = {"/healthz", "/readyz", "/metrics", "/version", "/schema"};
  router.access_to = access_to;
  router.require_reason = options.callers.require_reason;
  router.translate = translate_storage_error;
  router.log_failure = to_tell_failures(log);
  return router;
}

bool logs_requests(const ServeOptions& options) {
  return options.log_level == "trace" || options.log_level == "debug" ||
         options.log_level == "info";
}

HttpServerOptions http_options(const ServeOptions& options, RequestMetrics& metrics,
                               const std::atomic<const Router*>& router, OperatorLog& log) {
  HttpServerOptions http;
  http.listen = options.listen;
  if (!options.certificate.chain.empty())
    http.certificate = std::make_shared<Certificate>(
        options.certificate, [&log](const std::string& line) { log.tell(line); });
  http.limits.body_bytes = options.max_body_bytes;
  http.body_memory = options.body_memory_bytes;
  const std::size_t wanted = options.max_connections;
  http.max_connections = fit_connections(wanted, kOtherFiles + options.read_connections);
  if (http.max_connections < wanted)
    log.warn("the limit of open files allows " + std::to_string(http.max_connections) +
             " connections only, not " + std::to_string(wanted));
  http.log_failure = to_tell_failures(log);
  http.converses = [&router](std::string_view path) {
    const Router* const ready = router.load();
    return ready != nullptr && ready->converses(path);
  };
  http.log = [&metrics, &log, lines = logs_requests(options)](const RequestRecord& record) {
    metrics.observe(record);
    if (lines) log.write(request_line(record));
  };
  return http;
}

/// The HTTP server. It takes its port before anything else starts, and answers that the service is
/// starting until there is a router.
struct Front {
  Front(const ServeOptions& options, OperatorLog& operator_log)
      : log(operator_log),
        server(http_options(options, requests, router, log),
               [this](const HttpRequest& request, HttpResponse& response) {
                 if (const Router* const ready = router.load()) {
                   ready->handle(request, response);
                 } else {
                   answer_while_starting(request, response);
                 }
               }) {
    server.start();
  }

  OperatorLog& log;
  RequestMetrics requests;
  std::atomic<const Router*> router{nullptr};
  HttpServer server;  // last: its threads use the rest
};

/// Lets the HTTP server use a router while this object lives.
class Routed {
 public:
  Routed(Front& front, const Router& router) : front_(front) { front_.router = &router; }
  /// Stops at once, if that was not done before.
  ~Routed() { front_.server.stop(std::chrono::milliseconds(0)); }
  Routed(const Routed&) = delete;
  Routed& operator=(const Routed&) = delete;

 private:
  Front& front_;
};

void register_metrics(Router& router, const Front& front, const LogMetrics& log,
                      const Sequencer& sequencer, const ContinuousCheck* check) {
  router.get("/metrics", [&, check](const HttpRequest&, HttpResponse& response) {
    auto families = front.requests.Collect();
    for (auto& more : {server_metrics(front.server.state()), log.collect(sequencer.status())})
      families.insert(families.end(), more.begin(), more.end());
    families.push_back(counter("writ_stderr_lines_dropped_total",
                               "Lines that could not be written to standard error.",
                               front.log.dropped()));
    if (check != nullptr)
      for (auto& family : check_metrics(check->status())) families.push_back(std::move(family));
    response.content_type = "text/plain; version=0.0.4; charset=utf-8";
    response.body = metrics_text(families);
  });
}

void prepare_reads(Connection& connection) {
  connection.exec(kByIndex);
  prepare_state_query(connection);
  prepare_settings_queries(connection);
}

/// The newest events of the log, in memory and in the database.
struct Newest {
  Newest(const ServeOptions& options, const std::string& conninfo)
      : pool(conninfo, options.read_connections, prepare_reads),
        state(std::make_shared<LogState>(options.state_memory_bytes)),
        owned(options.database.database_url.empty() ? std::make_unique<LoneWriter>(conninfo)
                                                    : nullptr),
        events(state, pool, owned.get()) {
    if (owned) owned->hold();  // before anybody else can write
    if (options.read_from == "table")
      settings = std::make_unique<TableReader>(pool, options.read_connections);
    else
      settings = std::make_unique<MemoryReader>(state, events);
  }

  ConnectionPool pool;
  const std::shared_ptr<LogState> state;
  const std::unique_ptr<LoneWriter> owned;
  StateReader events;
  std::unique_ptr<SettingsReader> settings;
};

SequencerOptions sequencer_options(const ServeOptions& options, const std::string& conninfo,
                                   CheckpointSigner* signer, const Newest& newest,
                                   LogMetrics& metrics, LogFollower& follower, OperatorLog& log) {
  SequencerOptions sequencer;
  sequencer.conninfo = conninfo;
  sequencer.batch_limit = options.batch_limit;
  sequencer.accept_clock = options.accept_clock;
  sequencer.state = newest.state;
  sequencer.owns_database = newest.owned != nullptr;
  sequencer.alone = [&newest] { return newest.events.is_alone(); };
  sequencer.warn = to_warn(log);
  sequencer.committed = [&](const CommittedBatch& batch) {
    metrics.observe(batch);
    follower.publish(batch.head);
  };
  if (signer != nullptr) {
    sequencer.last_checkpoint = [signer] { return signer->last(); };
    sequencer.keep = [signer](Position size, const Digest& root) {
      if (const auto last = signer->last(); !last || last->size < size) signer->sign(size, root);
    };
  }
  return sequencer;
}

/// Refuses to give everybody access to a log that needed tokens: the token file was left behind
/// when the database moved.
void check_tokens_came_along(const ServeOptions& options, const std::string& serving) {
  const IdentityOptions& identity = options.identity;
  if (options.allow_anonymous || identity.has_authentication()) return;
  Connection connection(serving);
  if (needs_tokens(connection))
    throw StartError("callers of this log needed tokens, and there is no " +
                     identity.token_file.string() +
                     ": give the file as --token-file, or the data directory that has it as "
                     "--data-dir; to let everybody change everything, start with "
                     "--allow-anonymous every time");
}

/// Records that callers need tokens, as soon as they do. Tries again while the database is away.
std::jthread record_tokens(std::string serving, const Authenticator& authenticator) {
  return std::jthread([serving = std::move(serving), &authenticator](const std::stop_token& stop) {
    std::mutex mutex;
    std::unique_lock lock(mutex);
    std::condition_variable_any stopped;
    for (;;) {
      if (!authenticator.anonymous()) {
        try {
          Connection connection(serving);
          return record_need_of_tokens(connection);
        } catch (const std::exception&) {  // told by those who write
        }
      }
      if (stop.stop_requested()) return;
      stopped.wait_for(lock, stop, kLookForTokens, [] { return false; });
    }
  });
}

/// The signer of this database's log; null when there is no key.
std::unique_ptr<CheckpointSigner> open_signer(const ServeOptions& options,
                                              const std::string& serving, OperatorLog& log) {
  Connection connection(serving);
  auto signer = make_signer(options.log, options.database.data_directory,
                            options.database.database_url.empty(),
                            read_tree_head(connection).log_id, to_warn(log));
  if (signer && !signer->distrust().empty()) throw StartError(signer->distrust() + kWayOn);
  const auto last = last_checkpoint_file(options.database.data_directory);
  const bool is_of_another = !signer && std::filesystem::exists(last);
  // Callers would find no limits at all.
  if (is_of_another && read_tree_head(connection).size.value == 0 &&
      read_trusted_checkpoint(last).size.value > 0)
    throw StartError("this database is empty, and " + last.string() +
                     " is of a log that has events. To move that log, load it into the database "
                     "first. To start with an empty one, use another --data-dir");
  if (is_of_another)
    log.warn("this database holds another log than " + last.string() +
             ", the last checkpoint; is this the right database?");
  if (!signer)
    log.tell(
        "no checkpoints are signed, so a restored older database is not noticed at the start; "
        "--signing-key changes that");
  return signer;
}

ProofSources proof_sources(const ServeOptions& options, ConnectionPool& pool,
                           Checkpoints& checkpoints, const Authenticator& authenticator) {
  ProofSources sources{pool, checkpoints};
  sources.public_log = options.public_log;
  if (!options.public_log)
    sources.may_read_log = [&authenticator](const HttpRequest& request) {
      require_role_everywhere([&](const HttpRequest& one) { return authenticator.identify(one); },
                              request, Role::kAuditor);
    };
  return sources;
}

std::unique_ptr<ContinuousCheck> continuous_check(const ServeOptions& options,
                                                  const std::string& serving, OperatorLog& log) {
  if (options.check_pause.count() == 0) return nullptr;
  ContinuousCheckOptions check;
  check.pause = options.check_pause;
  return std::make_unique<ContinuousCheck>(serving, stream_kinds(), check, to_warn(log));
}

/// Everything that serves one log, made in this order and destroyed in reverse.
struct Parts {
  Parts(const ServeOptions& options, std::string conninfo, std::vector<std::string> told,
        OperatorLog& log)
      : serving(std::move(conninfo)),
        warnings(std::move(told)),
        signer(open_signer(options, serving, log)),
        newest(options, serving),
        follower(serving),
        sequencer(
            sequencer_options(options, serving, signer.get(), newest, log_metrics, follower, log),
            stream_kinds()),
        settings(sequencer, *newest.settings, newest.pool),
        resources(
            sequencer, newest.events, newest.pool,
            record_definitions(sequencer, newest.events, serving,
                               load_definitions(options.definitions, types_in_code(), to_warn(log)),
                               options.apply_definitions, options.definitions_reason),
            load_limits(options.limits)),
        type_feed(newest.pool),
        deletions(resources, newest.pool, to_warn(log)),
        changed_paths(serving, stream_kinds(), to_warn(log)),
        audit_pool(serving, kAuditConnections, prepare_tile_queries),
        checkpoints(
            audit_pool, signer.get(),
            [this](const std::string& why) { sequencer.stop_writing(why + kWayOn); }, to_warn(log)),
        audit({audit_pool, sequencer, changed_paths, stream_kinds(), resources}),
        origins(audit_pool, changed_paths),
        apply({*newest.settings, audit_pool, origins}),
        feed(serving, stream_kinds(), follower),
        probe(serving),
        check(continuous_check(options, serving, log)),
        authenticator(options.identity, to_warn(log)),
        tokens_recorder(record_tokens(serving, authenticator)),
        admin{serving, sequencer, checkpoints, audit_pool, changed_paths, stream_kinds()},
        proofs(proof_sources(options, audit_pool, checkpoints, authenticator)) {
    newest.state->when_log_changes([this] {
      newest.settings->forget();
      settings.forget();
      apply.forget();
    });
  }
  ~Parts() {
    newest.state->when_log_changes([] {});
  }
  Parts(const Parts&) = delete;
  Parts& operator=(const Parts&) = delete;

  const std::string serving;
  const std::vector<std::string> warnings;
  const std::unique_ptr<CheckpointSigner> signer;
  LogMetrics log_metrics;
  Newest newest;
  LogFollower follower;
  Sequencer sequencer;
  SettingsService settings;
  ResourceService resources;
  TypeFeed type_feed;
  DeletionWorker deletions;
  ChangedPaths changed_paths;
  ConnectionPool audit_pool;
  Checkpoints checkpoints;
  AuditService audit;
  LeafOrigins origins;
  ApplyService apply;
  ChangeFeed feed;
  std::atomic<bool> stopping = false;
  DatabaseProbe probe;
  const std::unique_ptr<ContinuousCheck> check;
  const Authenticator authenticator;
  const std::jthread tokens_recorder;
  const AdminSources admin;
  const ProofSources proofs;
  const HealthSources health{probe,
                             sequencer,
                             WRIT_VERSION,
                             kCommit,
                             warnings,
                             [&] { return check ? check->status().differences : 0; },
                             [&] { return !authenticator.trouble().empty(); },
                             stopping};
};

void register_parts(Router& router, Parts& parts, const Front& front) {
  register_settings_service(router, parts.settings);
  register_scope_service(router, parts.newest.pool);
  register_identity_service(router, parts.authenticator);
  register_resources(
      router, {parts.resources, parts.newest.pool, parts.follower, parts.type_feed,
               [&](const HttpRequest& request) { return parts.authenticator.identify(request); }});
  register_audit_service(router, parts.audit);
  register_apply_service(router, parts.apply);
  register_admin_service(router, parts.admin);
  register_watch(router, {parts.audit_pool, parts.changed_paths, parts.feed, stream_kinds()});
  register_proofs(router, parts.proofs);
  register_log_paths(router, parts.proofs);
  register_health(router, parts.health);
  register_reflection(router);
  register_openapi(router, WRIT_VERSION);
  register_console(router);
  register_metrics(router, front, parts.log_metrics, parts.sequencer, parts.check.get());
  router.get("/schema",
             [schema = router.file_descriptor_set()](const HttpRequest&, HttpResponse& response) {
               response.content_type = "application/octet-stream";
               response.body = schema;
             });
  router.get("/schema/settings", [schema = write_json(describe_settings())](
                                     const HttpRequest&, HttpResponse& response) {
    response.content_type = "application/json";
    response.body = schema;
  });
}

/// A limit for an unknown type is a typing error. Retired types are reported, so that the operator
/// notices a missing file.
void check_types(const ServeOptions& options, const ResourceService& resources, OperatorLog& log) {
  std::string retired;
  std::set<std::string> kinds;
  const std::shared_ptr<const Definitions> definitions = resources.definitions();
  for (const KnownDefinition& one : definitions->all()) {
    kinds.insert(one.type.kind + "." + one.type.group);
    if (one.retired) retired += (retired.empty() ? "" : ", ") + one.type.id();
  }
  for (const auto& [kind, limit] : resources.limits().kinds)
    if (!kinds.contains(kind))
      throw StartError(options.limits + ": no definition declares the kind " + kind);
  if (!retired.empty())
    log.tell(
        "these types are declared no more; what is left of them can be read, and deleted by an "
        "administrator: " +
        retired);
}

/// Everything between a ready database and the signal to stop: migrate, make the parts, serve,
/// wait, stop the parts in reverse order. Called with signals blocked, so that every new thread
/// inherits that.
void serve_from(const ServeOptions& options, const ServiceDatabase& database, Front& front,
                StopSignals& signals) {
  OperatorLog& log = front.log;
  migrate(with_session_settings(database.admin_connection()), database.serving_role(),
          [&](const std::string& line) { log.tell(line); });
  const std::string serving = with_session_settings(database.app_connection());
  check_sessions(serving);
  const std::vector<std::string> warnings = start_warnings(serving);
  for (const std::string& warning : warnings) log.warn(warning);
  check_tokens_came_along(options, serving);

  LastResort last_resort(log);  // started before anything that a query can delay
  Parts parts(options, serving, warnings, log);
  check_types(options, parts.resources, log);
  Router router(router_options(options, parts.authenticator, log));
  register_parts(router, parts, front);
  const Routed routed(front, router);
  std::string urls;
  for (const ListenAddress& address : front.server.addresses())
    urls += (urls.empty() ? "" : " and ") + address.url();
  log.tell((parts.authenticator.anonymous()
                ? "everyone is anonymous and may change everything"
                : "callers need a token of " + options.identity.token_file.string()) +
           "; the console is at " + front.server.addresses().front().url() + "/console/; serving " +
           urls);
  signals.wait();
  log.tell("stopping after " + signals.name());
  parts.stopping = true;
  last_resort.arm(kGrace + kAfterGrace);
  front.server.stop(kGrace);
  parts.follower.stop();
  parts.sequencer.stop();
  parts.checkpoints.stop();
  database.begin_stop();
}

}  // namespace

int serve(const ServeOptions& options) {
  // Otherwise the limit would grow with the first large body that is freed, and later ones would
  // stay allocated.
  mallopt(M_MMAP_THRESHOLD, kLargeBlock);
  // A malformed message is the client's error and is in its answer; libprotobuf would also print
  // it.
  google::protobuf::SetLogHandler(nullptr);
  StopSignals signals;
  OperatorLog log;
  try {
    Front front(options, log);
    const ServiceDatabase database(
        options.database, [&](std::string_view line) { log.tell(line); },
        [&] { return signals.requested(); });
    std::optional<DataDirectoryUse> use;  // otherwise the private PostgreSQL locks the directory
    if (!options.database.database_url.empty()) use.emplace(options.database.data_directory);
    serve_from(options, database, front, signals);
  } catch (const ListenError& e) {
    log.tell(std::string(e.what()) + "; --listen names another address");
    return kFailure;
  } catch (const std::exception& e) {
    log.tell(e.what());
    return kFailure;
  }
  log.tell("stopped");
  return kSuccess;
}

}  // namespace writ
