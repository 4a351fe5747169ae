#include "service/resources/api/http.h"

#include <algorithm>
#include <functional>
#include <memory>
#include <optional>
#include <set>

#include "schema/json/parsed_size.h"
#include "schema/resources/names.h"
#include "schema/text/quote.h"
#include "service/http/message/stream_broken.h"
#include "service/identity/method_access.h"
#include "service/resources/api/answer_form.h"
#include "service/resources/api/commit.h"
#include "service/resources/api/control.h"
#include "service/resources/api/delete_options.h"
#include "service/resources/api/discovery.h"
#include "service/resources/api/expiring_store.h"
#include "service/resources/api/list_request.h"
#include "service/resources/api/namespaces.h"
#include "service/resources/api/path.h"
#include "service/resources/api/print.h"
#include "service/resources/api/scale.h"
#include "service/resources/api/write_request.h"
#include "service/resources/api/yaml_body.h"
#include "service/resources/built_in_types.h"
#include "service/resources/read/other_versions.h"
#include "service/resources/write/object.h"
#include "service/rpc/error.h"
#include "service/rpc/memory_reservation.h"

namespace writ {
namespace {

using Verb = ResourceOperation::Verb;
using Parameters = std::map<std::string, std::string>;

constexpr char kJson[] = "application/json";
constexpr std::size_t kMostPrinted = 2 << 20;  // in bytes

void require(const RequestContext& context, Role role, const std::string& name_space) {
  require_role_in_namespace(context, role, name_space);
}

/// The form in which the caller wants objects, and its selection.
AnswerForm form_of(const RequestContext& context, const Parameters& parameters,
                   const KnownDefinition& type, std::int64_t past) {
  AnswerForm form(type, context.http->head.field("Accept"), parameter(parameters, "includeObject"),
                  past, &context);
  auto [labels, fields] = read_selectors(parameters, type.published.selectable_fields);
  form.choose(std::move(labels), std::move(fields));
  return form;
}

void require_write(const RequestContext& context, ResourceOperation& operation) {
  const bool is_admins = operation.type->retired || operation.type->built_in == BuiltIn::kManifest;
  const bool is_own_scope =
      operation.type->built_in == BuiltIn::kNamespace && is_namespace(operation.name);
  require(context, is_admins ? Role::kAdmin : Role::kEditor,
          is_own_scope ? operation.name : operation.name_space);
  operation.sees_cluster_scope = context.caller.may_in_namespace(Role::kViewer, "");
}

bool is_expiring(const KnownDefinition& type) { return type.built_in == BuiltIn::kExpiring; }

bool is_dry_run(const Parameters& parameters) {
  const auto found = parameters.find("dryRun");
  if (found == parameters.end()) return false;
  if (found->second != "All") throw ResourceError::bad_request("dryRun must be All");
  return true;
}

/// What happens with unknown fields: Strict refuses them, Warn reports them.
std::string field_validation(const Parameters& parameters) {
  const auto found = parameters.find("fieldValidation");
  if (found == parameters.end() || found->second.empty()) return "Warn";
  if (found->second != "Ignore" && found->second != "Warn" && found->second != "Strict")
    throw ResourceError::bad_request("fieldValidation must be Ignore, Warn or Strict");
  return found->second;
}

void tell_unknown(const RequestContext& context, const Parameters& parameters,
                  const std::vector<ResourceResult>& results) {
  if (field_validation(parameters) == "Ignore" || context.notes == nullptr) return;
  for (const ResourceResult& result : results)
    for (const std::string& field : result.unknown) context.warn_ignored(field);
}

/// `past` is that of the log.
std::string object_json(const ResourceResult& result, std::int64_t past) {
  if (result.text.empty()) return deleted_json(result.about, result.uid);
  // An object created by a dry run has no version.
  return result.position.value == 0
             ? result.text
             : with_resource_version(result.text, std::to_string(past + result.position.value));
}

void answer_json(HttpResponse& response, std::string body, int status = 200) {
  response.status = status;
  response.content_type = kJson;
  response.body = std::move(body);
}

/// `kubectl` prints it.
void add_warning(std::string_view warning, HttpResponse& response) {
  std::string text;
  for (const char c : warning) {
    if (c == '"' || c == '\\') text += '\\';
    text += static_cast<unsigned char>(c) < ' ' || c == '\x7f' ? ' ' : c;
  }
  response.set_header("Warning", "299 - \"" + text + "\"");
}

void warn_deprecated(const KnownDefinition& type, HttpResponse& response) {
  if (type.retired)
    add_warning(type.type.id() +
                    " is retired: no definition serves this version, so its objects are read-only",
                response);
  if (type.published.deprecation) add_warning(*type.published.deprecation, response);
}

/// Only the first: clients limit the size of headers.
void warn_blocked(const std::vector<ResourceResult>& results, HttpResponse& response) {
  for (const ResourceResult& result : results)
    if (!result.warning.empty()) return add_warning(result.warning, response);
}

/// `kubectl --as` must not act with the caller's own rights instead.
void refuse_impersonation(const RequestContext& context) {
  for (const char* const header : {"Impersonate-User", "Impersonate-Group", "Impersonate-Uid"})
    if (!context.http->head.field(header).empty())
      throw ResourceError(403, "Forbidden", "Forbidden",
                          std::string(header) + " is not supported; use that user's own token");
}

class Api {
 public:
  explicit Api(const ResourceSources& sources) : sources_(sources), expiring_(sources.pool) {}

  /// The requests that Kubernetes' clients send first. `path` is the whole path.
  void discover(const RequestContext& context, const std::string& path, std::string_view body,
                HttpResponse& response) const {
    // The core group has no name.
    if (path.starts_with("/api/v1/")) return call(context, path.substr(4), body, response);
    if (answer_discovery(*newest_types(context), context, path, body, response)) return;
    const ResourceError error(404, "NotFound", "NotFound", "there is nothing at this path");
    answer_json(response, status_json(error), error.status);
  }

  void call(const RequestContext& context, std::string_view path, std::string_view body,
            HttpResponse& response) const {
    try {
      const Parameters parameters = parse_parameters(context.http->head.query);
      const bool is_discovery = std::ranges::count(path, '/') < 2 && path != "commit";
      if (!is_discovery) refuse_impersonation(context);
      if (path == "commit") return commit(context, parameters, body, response);
      if (path == "print") return print(context, parameters, body, response);
      if (path.starts_with("control/")) {
        refuse_parameters(parameters, {"at", "dryRun", "resourceVersion", "uid"},
                          "is not supported for a controller's data");
        is_dry_run(parameters);  // refuses an empty one
        return serve_control(sources_.pool, context, path, body, response);
      }
      // A group, a version, or a question about rights.
      if (is_discovery || path.starts_with("authorization.k8s.io/") ||
          path.starts_with("authentication.k8s.io/"))
        return discover(context, "/apis/" + std::string(path), body, response);
      TypeRegistry::Types definitions = sources_.service.definitions();
      const ResourcePath what = resolve(context, definitions, path);
      warn_deprecated(*what.type, response);
      context.set_log_key(what.type->type.id() + "/" + what.name_space + "/" + what.name);
      const std::string_view method = context.http->head.method;
      if (method == "GET" || method == "HEAD") return read(context, parameters, what, response);
      write(context, parameters, what, body, response);
    } catch (const ResourceError& e) {
      answer_json(response, status_json(e), e.status);
    }
  }

 private:
  /// Another server may have added or retired types. Without the database, the known ones do.
  TypeRegistry::Types newest_types(const RequestContext& context) const {
    try {
      return sources_.service.types().refresh(context.deadline);
    } catch (const StorageUnavailable&) {
      return sources_.service.definitions();
    }
  }

  ResourcePath resolve(const RequestContext& context, TypeRegistry::Types& types,
                       std::string_view path) const {
    try {
      if (ResourcePath what = parse_resource_path(*types, path); !what.type->retired) return what;
    } catch (const ResourceError&) {  // unless it is new
    }
    types = newest_types(context);
    return parse_resource_path(*types, path);
  }

  void warn_other_versions(const RequestContext& context, const ResourceQuery& query,
                           const std::string& name, HttpResponse& response) const {
    for (const std::string& warning : other_version_warnings(
             sources_.pool, context, *sources_.service.definitions(), query, name))
      add_warning(warning, response);
  }

  void commit(const RequestContext& context, Parameters parameters, std::string_view body,
              HttpResponse& response) const {
    if (context.http->head.method != "POST") refuse_method("POST");
    TypeRegistry::Types definitions = sources_.service.definitions();
    JsonValue request = parse_object_body(context, body, *definitions);
    if (std::ranges::any_of(values_at(request, "/operations"), [&](const JsonValue* one) {
          const KnownDefinition* const type =
              definitions->find_kind(one->text_at({"apiVersion"}), one->text_at({"kind"}));
          return type == nullptr || type->retired;
        }))
      definitions = newest_types(context);
    std::vector<ResourceOperation> operations = read_commit(*definitions, std::move(request));
    std::set<const KnownDefinition*> types;
    for (ResourceOperation& operation : operations) {
      if (operation.verb == Verb::kDelete) read_delete_options("", parameters, operation);
      require_write(context, operation);
      if (types.insert(operation.type).second) warn_deprecated(*operation.type, response);
    }
    const auto results = write(context, parameters, std::move(operations));
    warn_blocked(results, response);
    const std::int64_t past = sources_.service.past();
    std::string items;
    Position last;
    for (const ResourceResult& result : results) {
      last = std::max(last, result.position);
      items += (items.empty() ? "" : ",") + object_json(result, past);
    }
    answer_json(response,
                R"({"kind":"Commit","apiVersion":"writ.dev/v1","metadata":{"resourceVersion":")" +
                    std::to_string(past + last.value) + R"("},"items":[)" + items + "]}");
  }

  /// Prints the object in the request.
  void print(const RequestContext& context, const Parameters& parameters, std::string_view body,
             HttpResponse& response) const {
    if (context.http->head.method != "POST") refuse_method("POST");
    const auto given = parameters.find("form");
    const std::string form = given == parameters.end() ? "describe" : given->second;
    if (form != "describe" && form != "summarize")
      throw ResourceError::bad_request("form must be describe or summarize");
    if (body.size() > kMostPrinted)
      throw ResourceError::too_large("an object to print has at most 2 MiB");
    answer_text(response,
                has_yaml_body(context) ? parse_yaml_body(body, *sources_.service.definitions())
                                       : parse_body(body),
                form == "describe" ? PrintForm::kDescribe : PrintForm::kSummarize);
  }

  void answer_text(HttpResponse& response, const JsonValue& object, PrintForm form) const {
    response.status = 200;
    response.content_type = "text/plain; charset=utf-8";
    response.body = print_object(*sources_.service.definitions(), object, form);
  }

  std::vector<ResourceResult> write(const RequestContext& context, const Parameters& parameters,
                                    std::vector<ResourceOperation> operations) const {
    refuse_parameters(parameters,
                      {"labelSelector", "fieldSelector", "shardSelector", "at", "below", "continue",
                       "index", "resourceVersionMatch", "value"},
                      "is only for reads; make a write conditional with resourceVersion");
    const bool strict = field_validation(parameters) == "Strict";
    for (ResourceOperation& operation : operations) {
      operation.strict = strict;
      read_preconditions(parameters, operation);
      if (operation.type->built_in == BuiltIn::kNamespace)
        adapt_namespace_write(sources_, context, operation);
    }
    auto results =
        operations.size() == 1 && is_expiring(*operations.front().type)
            ? std::vector{expiring_.write(context, std::move(operations.front()),
                                          is_dry_run(parameters))}
            : sources_.service.write(context, std::move(operations), is_dry_run(parameters));
    tell_unknown(context, parameters, results);
    return results;
  }

  void write(const RequestContext& context, Parameters parameters, const ResourcePath& what,
             std::string_view body, HttpResponse& response) const {
    ResourceOperation operation =
        read_write_request(context, *sources_.service.definitions(), what, body, parameters);
    const bool is_scale = what.part == "scale";
    require_write(context, operation);
    if (const std::string name(operation.body.text_at({"metadata", "name"}));
        operation.verb == Verb::kCreate && is_resource_name(name))
      warn_other_versions(context, {what.type->type, operation.name_space}, name, response);
    std::vector<ResourceOperation> operations;  // a list in braces would copy the body
    operations.push_back(std::move(operation));
    const std::vector<ResourceResult> results = write(context, parameters, std::move(operations));
    warn_blocked(results, response);
    const ResourceResult& result = results.front();
    const std::int64_t past = is_expiring(*what.type) ? 0 : sources_.service.past();
    answer_json(response,
                is_scale ? scale_json(*what.type, result, past) : object_json(result, past),
                result.created ? 201 : 200);
  }

  void read(const RequestContext& context, const Parameters& parameters, const ResourcePath& what,
            HttpResponse& response) const {
    if (what.type->built_in == BuiltIn::kNamespace && what.name.empty())
      return serve_namespaces(sources_, context, response);
    if (what.type->built_in == BuiltIn::kManifest && context.caller.instance != kManifestInstance) {
      RequestContext shared = context;
      shared.caller.instance = kManifestInstance;
      return read(shared, parameters, what, response);
    }
    const ResourceQuery query = read_list_request(parameters, what);
    if (what.type->built_in == BuiltIn::kNamespace && query.at.empty())
      return answer_json(response, get_namespace(sources_, context, what.name));
    const bool expires = is_expiring(*what.type);
    require(context, query.at.empty() ? Role::kViewer : Role::kAuditor, what.name_space);
    const bool watches = what.name.empty() && is_true(parameters, "watch");
    if (!watches && !expires && query.at.empty())
      require_not_older(sources_.pool, context, parameters);
    const AnswerForm form =
        form_of(context, parameters, *what.type, expires ? 0 : sources_.service.past(watches));
    if (what.name.empty() && query.cursor.empty())
      warn_other_versions(context, query, "", response);
    if (watches)
      return watch_resources(sources_, context, *what.type, what.name_space, form, parameters,
                             response);
    if (what.name.empty()) return list(context, query, expires, form, response);
    const ResourceName name{what.type->type, what.name_space, what.name};
    ResourceResult found;
    try {
      found = expires            ? expiring_.get(context, name)
              : query.at.empty() ? sources_.service.get(context, name)
                                 : sources_.service.get_at(context, name, query.at);
    } catch (const ResourceError& e) {
      if (e.status == 404) warn_other_versions(context, query, what.name, response);
      throw;
    }
    if (!form.chooses_all() && !form.item(found.text, found.position))
      throw ResourceError::not_found(name);
    const bool as_text = context.http->head.field("Accept").starts_with("text/plain");
    MemoryReservation memory(&context);
    if (as_text || what.part == "scale") memory.add(3 * parsed_size(found.text));
    if (what.part == "scale")
      return answer_json(response, scale_json(*what.type, found, form.past()));
    if (as_text)
      return answer_text(response, parse_body(object_json(found, form.past())),
                         PrintForm::kDescribe);
    answer_json(response, form.one(found.text, found.position));
  }

  void list(const RequestContext& context, const ResourceQuery& query, bool expires,
            const AnswerForm& form, HttpResponse& response) const {
    constexpr std::size_t kPiece = 64 * 1024;
    StreamWriter* out = nullptr;
    std::string text;
    Position position;
    const auto send = [&] {
      if (out == nullptr) {
        response.content_type = kJson;
        out = &context.http->gate->open(response);
      }
      if (!out->write(text)) throw StreamBroken();  // the caller is gone, or too slow
      text.clear();
    };
    bool first = true;
    const auto begin = [&](Position at) {
      if (out != nullptr) throw StreamBroken();  // the database was lost meanwhile
      first = true;
      position = at;
      text = form.head();
    };
    const auto next = [&](std::string_view object, Position at) {
      const std::optional<std::string> item = form.item(object, at);
      if (!item) return false;
      if (!std::exchange(first, false)) text += ',';
      text += *item;
      if (text.size() >= kPiece) send();
      return true;
    };
    try {
      const std::string cursor = expires ? expiring_.list(context, query, begin, next)
                                         : sources_.service.list(context, query, begin, next);
      text += form.tail(position, cursor);
    } catch (const std::exception&) {
      if (out != nullptr) throw StreamBroken();
      throw;
    }
    if (out != nullptr) return send();
    answer_json(response, std::move(text));
  }

  const ResourceSources sources_;
  const ExpiringStore expiring_;
};

/// Errors that are not about resources, in the form that clients of `/apis/` understand.
void answer_failure(const ConnectError& error, HttpResponse& response) {
  if (error.too_large) response.status = 413;
  const auto reason = [&] {
    switch (error.code()) {
      case Code::kUnauthenticated:
        return "Unauthorized";
      case Code::kPermissionDenied:
        return "Forbidden";
      case Code::kInvalidArgument:
        return "BadRequest";
      case Code::kResourceExhausted:
        return error.too_large ? "RequestEntityTooLarge" : "TooManyRequests";
      case Code::kDeadlineExceeded:
        return "Timeout";
      case Code::kUnavailable:
        return "ServiceUnavailable";
      default:
        return "InternalError";
    }
  };
  const ResourceError status(response.status, reason(), std::string(code_name(error.code())),
                             error.what());
  answer_json(response, status_json(status), response.status);
}

}  // namespace

void register_resources(Router& router, const ResourceSources& sources) {
  const Api api(sources);
  const auto is_watch = [](const HttpRequest& request) {
    return request.head.query.find("watch=") != std::string_view::npos;
  };
  router.serve_below(
      "/apis/", {[api](const RequestContext& context, std::string_view path, std::string_view body,
                       HttpResponse& response) { api.call(context, path, body, response); },
                 answer_failure, is_watch});
  for (const std::string prefix : {"/api", "/apis", "/openapi/"})
    router.serve_below(prefix, {[api, prefix](const RequestContext& context, std::string_view path,
                                              std::string_view body, HttpResponse& response) {
                                  api.discover(context, prefix + std::string(path), body, response);
                                },
                                answer_failure, is_watch});
}

}  // namespace writ
