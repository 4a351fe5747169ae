#include "service/resources/api/discovery.h"

#include <google/protobuf/unknown_field_set.h>

#include <algorithm>
#include <charconv>
#include <map>
#include <optional>
#include <set>

#include "events/sha256.h"
#include "service/resources/built_in_types.h"
#include "service/resources/error.h"
#include "service/resources/kubernetes_messages.h"

namespace writ {
namespace {

using Object = JsonValue::Object;
using Array = JsonValue::Array;

constexpr char kJsonMediaType[] = "application/json";
constexpr char kOpenApiV2[] = "application/com.github.proto-openapi.spec.v2.v1.0+protobuf";
constexpr std::string_view kReviews = "/apis/authorization.k8s.io/v1/";

Array texts(const std::vector<std::string>& all) { return Array(all.begin(), all.end()); }

/// kubectl prefers the core group, which must not take over a name of a custom type.
bool is_taken(const Definitions& definitions, const std::string& name) {
  return std::ranges::any_of(definitions.all(), [&](const KnownDefinition& one) {
    return !one.retired && (one.type.plural == name || one.singular == name ||
                            std::ranges::count(one.short_names, name) > 0);
  });
}

std::vector<const KnownDefinition*> served_types(const Definitions& definitions,
                                                 const std::string& api_version) {
  std::vector<const KnownDefinition*> served;
  for (const auto* types : {&definitions.all(), &built_in_types()})
    for (const KnownDefinition& one : *types) {
      if (one.retired || one.type.api_version() != api_version ||
          definitions.find_plural(api_version, one.type.plural) != &one)
        continue;
      if (api_version == "v1" && one.type.kind == "Event" &&
          (is_taken(definitions, "events") || is_taken(definitions, "event") ||
           is_taken(definitions, "ev")))
        continue;
      served.push_back(&one);
    }
  return served;
}

/// Listed without verbs, so that kubectl sends the request and shows why it fails, instead of
/// asking for a CRD.
void add_unsupported(const Definitions& definitions, Array& all) {
  for (const std::string kind :
       {"ConfigMap", "PersistentVolumeClaim", "Pod", "Secret", "Service", "ServiceAccount"}) {
    std::string name = kind;
    for (char& c : name) c |= 0x20;
    if (!is_taken(definitions, name) && !is_taken(definitions, name + "s"))
      all.emplace_back(Object{{"name", name + "s"},
                              {"singularName", name},
                              {"namespaced", true},
                              {"kind", kind},
                              {"verbs", Array()}});
  }
}

std::string root_of(const std::string& api_version) {
  return (api_version == "v1" ? "api/" : "apis/") + api_version;
}

/// v2 before v1, then v1beta1, v1alpha1, then other names.
auto rank(const std::string& version) {
  int number = 0, step = 0;
  const char* const end = version.data() + version.size();
  const auto [rest, error] = std::from_chars(version.data() + 1, end, number);
  const std::string_view stage(rest, error == std::errc() ? end : rest);
  if (!version.starts_with('v') || error != std::errc()) return std::tuple(3, 0, 0, version);
  const int level = stage.empty() ? 0 : stage.starts_with("beta") ? 1 : 2;
  const std::string_view digits = stage.substr(stage.empty() ? 0 : level == 1 ? 4 : 5);
  std::from_chars(digits.data(), digits.data() + digits.size(), step);
  return std::tuple(level, -number, -step, version);
}

/// The versions of each group, the preferred one first. Each version has objects of its own, so one
/// that was only added must not hide those that are there.
std::map<std::string, std::vector<std::string>> groups_of(const Definitions& definitions) {
  std::map<std::string, std::vector<std::string>> groups;
  std::set<std::string> types, added;
  for (const KnownDefinition& one : definitions.all()) {
    if (one.retired) continue;
    // The first one of a type is what its file declares with `storage: true`.
    if (!types.insert(one.type.plural + "." + one.type.group).second)
      added.insert(one.type.api_version());
    std::vector<std::string>& versions = groups[one.type.group];
    if (std::ranges::find(versions, one.type.version) == versions.end())
      versions.push_back(one.type.version);
  }
  for (auto& group : groups)
    std::ranges::sort(group.second, {}, [&](const std::string& version) {
      return std::pair(added.contains(group.first + "/" + version), rank(version));
    });
  return groups;
}

/// The built-in groups come last, so that custom types win an ambiguous name.
std::vector<std::pair<std::string, std::vector<std::string>>> all_groups(
    const Definitions& definitions) {
  const auto own = groups_of(definitions);
  std::vector<std::pair<std::string, std::vector<std::string>>> all(own.begin(), own.end());
  for (const KnownDefinition& one : built_in_types())
    if (!one.type.group.empty() && !own.contains(one.type.group))
      all.push_back({one.type.group, {one.type.version}});
  return all;
}

JsonValue group_json(const std::string& group, const std::vector<std::string>& versions) {
  Array all;
  for (const std::string& version : versions)
    all.emplace_back(Object{{"groupVersion", group + "/" + version}, {"version", version}});
  const JsonValue preferred = all.front();
  return Object{{"name", group}, {"versions", std::move(all)}, {"preferredVersion", preferred}};
}

JsonValue types_json(const Definitions& definitions, const std::string& api_version) {
  Array all;
  for (const KnownDefinition* served : served_types(definitions, api_version)) {
    const KnownDefinition& one = *served;
    all.emplace_back(
        Object{{"name", one.type.plural},
               {"singularName", one.singular},
               {"namespaced", one.namespaced},
               {"kind", one.type.kind},
               {"verbs", texts({"create", "delete", "get", "list", "patch", "update", "watch"})},
               {"shortNames", texts(one.short_names)},
               {"categories", texts(one.categories)}});
    if (one.built_in == BuiltIn::kExpiring) all.back()["verbs"].array()->pop_back();  // watch
    if (one.status_apart)
      all.emplace_back(Object{{"name", one.type.plural + "/status"},
                              {"singularName", ""},
                              {"namespaced", one.namespaced},
                              {"kind", one.type.kind},
                              {"verbs", texts({"get", "patch", "update"})}});
    if (!one.published.scale.is_null())
      all.emplace_back(Object{{"name", one.type.plural + "/scale"},
                              {"singularName", ""},
                              {"namespaced", one.namespaced},
                              {"group", "autoscaling"},
                              {"version", "v1"},
                              {"kind", "Scale"},
                              {"verbs", texts({"get", "patch", "update"})}});
  }
  if (api_version == "v1") add_unsupported(definitions, all);
  if (all.empty()) return {};
  return Object{{"kind", "APIResourceList"},
                {"apiVersion", "v1"},
                {"groupVersion", api_version},
                {"resources", std::move(all)}};
}

JsonValue kind_of(const ResourceType& type) {
  return Object{{"group", type.group}, {"version", type.version}, {"kind", type.kind}};
}

/// Shown by `kubectl explain`; clients also see here that unknown fields are refused.
JsonValue open_api(const Definitions& definitions, const std::string& api_version) {
  Object paths, schemas;
  for (const KnownDefinition* served : served_types(definitions, api_version)) {
    const KnownDefinition& one = *served;
    const JsonValue kind = kind_of(one.type);
    const JsonValue ok = Object{{"200", Object{{"description", "OK"}}}};
    const JsonValue validation = Object{
        {"name", "fieldValidation"}, {"in", "query"}, {"schema", Object{{"type", "string"}}}};
    const JsonValue bodies =
        Object{{"content", Object{{"application/merge-patch+json", Object{{"schema", Object()}}},
                                  {"application/json-patch+json", Object{{"schema", Object()}}}}}};
    const std::string place = one.namespaced ? "/namespaces/{namespace}/" : "/";
    paths["/" + root_of(api_version) + place + one.type.plural + "/{name}"] =
        Object{{"get", Object{{"x-kubernetes-group-version-kind", kind}, {"responses", ok}}},
               {"patch", Object{{"x-kubernetes-group-version-kind", kind},
                                {"parameters", Array{validation}},
                                {"requestBody", bodies},
                                {"responses", ok}}}};
    JsonValue schema = one.schema.copy_declaration();
    if (schema.object() == nullptr) schema = Object{{"type", "object"}};
    schema["x-kubernetes-group-version-kind"] = Array{kind};
    schemas[one.type.group + "." + one.type.version + "." + one.type.kind] = std::move(schema);
  }
  if (paths.empty()) return {};
  return Object{{"openapi", "3.0.0"},
                {"info", Object{{"title", "Writ"}, {"version", api_version}}},
                {"paths", std::move(paths)},
                {"components", Object{{"schemas", std::move(schemas)}}}};
}

JsonValue open_api_index(const Definitions& definitions) {
  Object paths;
  const auto add = [&](const std::string& api_version) {
    // Clients cache by address, so another definition gets another address.
    std::string mark;
    for (const KnownDefinition* one : served_types(definitions, api_version))
      mark = hex(sha256(mark + json_text(one->declaration), one->schema.declaration_text()))
                 .substr(0, 16);
    paths[root_of(api_version)]["serverRelativeURL"] =
        "/openapi/v3/" + root_of(api_version) + "?hash=" + mark;
  };
  add("v1");
  for (const auto& [group, versions] : all_groups(definitions))
    for (const std::string& version : versions) add(group + "/" + version);
  return Object{{"paths", std::move(paths)}};
}

/// The text of a field of a protobuf message: the first one with this number, "" for none.
std::string field_of(const std::string& message, int number) {
  google::protobuf::UnknownFieldSet fields;
  if (!fields.ParseFromString(message)) return "";
  for (int i = 0; i < fields.field_count(); ++i)
    if (fields.field(i).number() == number &&
        fields.field(i).type() == google::protobuf::UnknownField::TYPE_LENGTH_DELIMITED)
      return fields.field(i).length_delimited();
  return "";
}

/// The first field of a review's spec in the protobuf form of newer clients; nothing for JSON.
std::optional<std::string> spec_in_protobuf(std::string_view body) {
  if (!body.starts_with(kProtobufMagic)) return std::nullopt;
  const std::string message(body.substr(kProtobufMagic.size()));
  return field_of(field_of(field_of(message, 2), 2), 1);
}

/// The spec of a review in JSON; null when it has none.
JsonValue spec_in_json(std::string_view body) {
  const auto read = parse_json(body);
  const auto* const value = std::get_if<JsonValue>(&read);
  const JsonValue* const spec = value == nullptr ? nullptr : value->find({"spec"});
  return spec == nullptr ? JsonValue() : *spec;
}

struct Question {
  std::string name_space, verb, group, resource;
};

Question read_review(std::string_view body) {
  if (const auto attributes = spec_in_protobuf(body))
    return {field_of(*attributes, 1), field_of(*attributes, 2), field_of(*attributes, 3),
            field_of(*attributes, 5)};
  const JsonValue spec = spec_in_json(body);
  return {std::string(spec.text_at({"resourceAttributes", "namespace"})),
          std::string(spec.text_at({"resourceAttributes", "verb"})),
          std::string(spec.text_at({"resourceAttributes", "group"})),
          std::string(spec.text_at({"resourceAttributes", "resource"}))};
}

bool may(const Caller& caller, const Question& question) {
  const bool reads = question.verb == "get" || question.verb == "list" || question.verb == "watch";
  for (const KnownDefinition* kind : {&crd_type(), &rules_type()})
    if (question.group == kind->type.group && question.resource == kind->type.plural)
      return caller.may_in_namespace(reads ? Role::kViewer : Role::kAdmin, "") &&
             (reads || caller.instance == kManifestInstance);
  return question.verb.empty() ||
         caller.may_in_namespace(reads ? Role::kViewer : Role::kEditor, question.name_space);
}

JsonValue review(const std::string& kind, JsonValue status) {
  return Object{{"kind", kind},
                {"apiVersion", "authorization.k8s.io/v1"},
                {"metadata", Object()},
                {"spec", Object()},
                {"status", std::move(status)}};
}

JsonValue rules(const Definitions& definitions, const Caller& caller, std::string_view body) {
  const std::string name_space =
      spec_in_protobuf(body).value_or(std::string(spec_in_json(body).text_at({"namespace"})));
  Array rules;
  for (const auto& [verbs, role] :
       {std::pair(texts({"get", "list", "watch"}), Role::kViewer),
        std::pair(texts({"create", "delete", "patch", "update"}), Role::kEditor)}) {
    if (!caller.may_in_namespace(role, name_space)) continue;
    for (const auto& [group, versions] : groups_of(definitions))
      rules.emplace_back(
          Object{{"verbs", verbs}, {"apiGroups", Array{group}}, {"resources", Array{"*"}}});
  }
  return Object{
      {"resourceRules", std::move(rules)}, {"nonResourceRules", Array()}, {"incomplete", false}};
}

JsonValue who_am_i(const Caller& caller) {
  JsonValue user = Object{{"username", caller.name}, {"groups", texts(caller.groups)}};
  if (!caller.principal.empty()) user["uid"] = caller.principal;
  Array roles;
  for (const Grant& grant : caller.grants)
    roles.emplace_back(std::string(role_name(grant.role)) + " on " + grant.scope.text());
  user["extra"] =
      Object{{"writ.dev/roles", std::move(roles)}, {"writ.dev/instance", texts({caller.instance})}};
  return Object{{"kind", "SelfSubjectReview"},
                {"apiVersion", "authentication.k8s.io/v1"},
                {"metadata", Object()},
                {"status", Object{{"userInfo", std::move(user)}}}};
}

/// Null: nothing found.
JsonValue find_answer(const Definitions& definitions, const std::string& path) {
  const auto groups = all_groups(definitions);
  if (path == "/api") return Object{{"kind", "APIVersions"}, {"versions", Array{"v1"}}};
  if (path == "/api/v1") return types_json(definitions, "v1");
  if (path == "/openapi/v3/api/v1") return open_api(definitions, "v1");
  if (path == "/apis") {
    Array all;
    for (const auto& [group, versions] : groups) all.push_back(group_json(group, versions));
    return Object{{"kind", "APIGroupList"}, {"apiVersion", "v1"}, {"groups", std::move(all)}};
  }
  if (path == "/openapi/v3") return open_api_index(definitions);
  constexpr std::string_view kOpenApi = "/openapi/v3/apis/";
  if (path.starts_with(kOpenApi)) return open_api(definitions, path.substr(kOpenApi.size()));
  constexpr std::string_view kApis = "/apis/";
  if (!path.starts_with(kApis)) return {};
  const std::string rest = path.substr(kApis.size());
  if (const auto group = std::ranges::find(groups, rest, [](const auto& one) { return one.first; });
      group != groups.end()) {
    JsonValue one = group_json(group->first, group->second);
    one["kind"] = "APIGroup";
    one["apiVersion"] = "v1";
    return one;
  }
  return types_json(definitions, rest);
}

void answer(HttpResponse& response, const JsonValue& value, int status = 200) {
  response.status = status;
  response.content_type = kJsonMediaType;
  response.body = json_text(value);
}

}  // namespace

bool answer_discovery(const Definitions& definitions, const RequestContext& context,
                      std::string_view path, std::string_view body, HttpResponse& response) {
  const std::string_view method = context.http->head.method;
  if (path == "/apis/authentication.k8s.io/v1/selfsubjectreviews" && method == "POST") {
    answer(response, who_am_i(context.caller), 201);
    return true;
  }
  if (path.starts_with(kReviews) && method == "POST") {
    const std::string_view what = path.substr(kReviews.size());
    if (what == "selfsubjectaccessreviews") {
      const bool allowed = may(context.caller, read_review(body));
      answer(response, review("SelfSubjectAccessReview", Object{{"allowed", allowed}}), 201);
      return true;
    }
    if (what == "selfsubjectrulesreviews") {
      answer(response, review("SelfSubjectRulesReview", rules(definitions, context.caller, body)),
             201);
      return true;
    }
  }
  if (method != "GET" && method != "HEAD") return false;
  if (path == "/openapi/v2") {  // empty, which clients take for a server without built-in types
    response.content_type = kOpenApiV2;
    return true;
  }
  const JsonValue found = find_answer(definitions, std::string(path));
  if (found.is_null()) return false;
  answer(response, found);
  return true;
}

}  // namespace writ
