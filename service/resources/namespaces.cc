#include "service/resources/namespaces.h"

#include <algorithm>
#include <iterator>
#include <thread>

#include "events/log/history.h"
#include "projections/resources/lookup.h"
#include "service/resources/list_request.h"
#include "service/resources/path.h"
#include "service/rpc/error.h"

namespace writ {
namespace {

using Clock = std::chrono::steady_clock;
using Names = std::vector<std::string>;
using Object = JsonValue::Object;

constexpr std::chrono::seconds kNamespacesTimeout{10};
constexpr std::chrono::seconds kBetweenLooks{1};
constexpr std::size_t kNamespacesPerQuery = 10'000;

class Namespaces {
 public:
  Namespaces(const ResourceSources& sources, const RequestContext& context,
             std::pair<Selector, Selector> selectors)
      : sources_(sources), context_(context), selectors_(std::move(selectors)) {}

  void list(HttpResponse& response) {
    const std::string version = read_version();  // first, so that a watch from here misses nothing
    std::string items;
    for (const std::string& name : read(context_.caller))
      items += (items.empty() ? "" : ",") + json_text(namespace_json(name));
    response.status = 200;
    response.content_type = "application/json";
    response.body = R"({"apiVersion":"v1","items":[)" + items +
                    R"(],"kind":"NamespaceList","metadata":{"resourceVersion":")" + version +
                    "\"}}";
  }

  void watch(const std::map<std::string, std::string>& parameters, HttpResponse& response) {
    const Clock::time_point deadline = Clock::now() + watch_time_of(parameters);
    const std::string begin = read_version();
    Names known = read(context_.caller);
    const bool has_missed = whole_number(parameters, "resourceVersion") > 0 &&
                            parameter(parameters, "resourceVersion") != read_version();
    std::string initial;
    if (wants_initial_events(parameters) || has_missed)
      initial = changes({}, known, "ADDED", begin);
    if (is_true(parameters, "sendInitialEvents")) {
      JsonValue end = Object{{"kind", "Namespace"}, {"apiVersion", "v1"}};
      end["metadata"]["resourceVersion"] = begin;
      end["metadata"]["annotations"]["k8s.io/initial-events-end"] = "true";
      initial += json_text(Object{{"type", "BOOKMARK"}, {"object", std::move(end)}}) + "\n";
    }
    response.content_type = "application/json";
    StreamWriter& out = context_.http->gate->open(response);
    if (!out.write(initial)) return;
    Position seen;
    while (Clock::now() < deadline && !out.stopping() && out.peer_open()) {
      const Position head = sources_.follower.wait_beyond(seen, Clock::now() + kBetweenLooks);
      if (head <= seen) continue;
      seen = head;
      Names now;
      try {
        now = read(sources_.identify(*context_.http));
      } catch (const ConnectError&) {
        return;  // the caller has lost access
      }
      const std::string version = version_of(head);
      const std::string lines =
          changes(known, now, "ADDED", version) + changes(now, known, "DELETED", version);
      if (!lines.empty() && !out.write(lines)) return;
      known = std::move(now);
      std::this_thread::sleep_for(kBetweenLooks);
    }
  }

 private:
  Names read(const Caller& caller) const {
    Names names;
    for (std::string after;;) {
      const Names page =
          sources_.pool.read(Clock::now() + kNamespacesTimeout, [&](Connection& one) {
            return list_namespaces(one, caller.instance, after, kNamespacesPerQuery);
          });
      for (const std::string& name : page)
        if (caller.may_in_namespace(Role::kViewer, name) && is_selected(name))
          names.push_back(name);
      if (page.size() < kNamespacesPerQuery) return names;
      after = page.back();
    }
  }

  bool is_selected(const std::string& name) const {
    const auto& [labels, fields] = selectors_;
    if (labels.empty() && fields.empty()) return true;
    const JsonValue object = namespace_json(name);
    return labels.matches(object) && fields.matches(object);
  }

  std::string read_version() const {
    return version_of(sources_.pool.read(Clock::now() + kNamespacesTimeout,
                                         [](Connection& one) { return read_head(one).position; }));
  }
  std::string version_of(Position position) const {
    return std::to_string(sources_.service.past() + position.value);
  }

  /// A line for each name that only `after` has. Both are sorted.
  static std::string changes(const Names& before, const Names& after, const char* what,
                             const std::string& version) {
    Names only;
    std::ranges::set_difference(after, before, std::back_inserter(only));
    std::string lines;
    for (const std::string& name : only) {
      JsonValue object = namespace_json(name);
      object["metadata"]["resourceVersion"] = version;
      lines += json_text(Object{{"type", what}, {"object", std::move(object)}}) + "\n";
    }
    return lines;
  }

  const ResourceSources& sources_;
  const RequestContext& context_;
  const std::pair<Selector, Selector> selectors_;
};

}  // namespace

JsonValue namespace_json(const std::string& name) {
  return Object{{"kind", "Namespace"},
                {"apiVersion", "v1"},
                {"metadata", Object{{"name", name}}},
                {"status", Object{{"phase", "Active"}}}};
}

void serve_namespaces(const ResourceSources& sources, const RequestContext& context,
                      HttpResponse& response) {
  const auto parameters = parse_parameters(context.http->head.query);
  refuse_parameters(parameters, {"at", "continue", "index", "value"},
                    "is not supported for namespaces; leave it out");
  if (const auto match = parameter(parameters, "resourceVersionMatch");
      !match.empty() && match != "NotOlderThan")
    throw ResourceError::bad_request("resourceVersionMatch must be NotOlderThan for namespaces");
  require_not_older(sources.pool, context, parameters);
  Namespaces namespaces(sources, context, read_selectors(parameters, {".status.phase"}));
  if (is_true(parameters, "watch")) return namespaces.watch(parameters, response);
  namespaces.list(response);
}

}  // namespace writ
