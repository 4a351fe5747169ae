#include "tests/acceptance/support/resources.h"

#include <fstream>

#include "tests/acceptance/support/log_checks.h"

namespace writ::test {
namespace {

constexpr char kDefinitions[] = R"yaml(
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: notes.personal.example}
spec:
  group: personal.example
  scope: Namespaced
  names: {plural: notes, kind: Note}
  versions:
  - name: v1alpha1
    served: true
    storage: true
    subresources: {status: {}}
    schema:
      openAPIV3Schema:
        type: object
        required: [spec]
        properties:
          spec:
            type: object
            required: [text]
            properties:
              text: {type: string, maxLength: 2000000}
              topic: {type: string}
              count: {type: number, maximum: 100}
              locked: {type: boolean, default: false}
              receivers: {type: array, items: {type: string}}
              box: {type: object, x-kubernetes-preserve-unknown-fields: true}
          status:
            type: object
            properties:
              phase: {type: string}
              conditions: {type: array, items: {type: object, x-kubernetes-preserve-unknown-fields: true}}
---
apiVersion: writ.dev/v1
kind: ResourceRules
metadata: {name: notes.personal.example}
spec:
  indexes: {topic: /spec/topic}
  orderedIndexes: {counted: {value: /spec/topic, order: /spec/count}}
  sorted: [/spec/receivers]
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: tasks.personal.example}
spec:
  group: personal.example
  scope: Namespaced
  names: {plural: tasks, kind: Task}
  versions:
  - name: v1alpha1
    served: true
    storage: true
    schema:
      openAPIV3Schema:
        type: object
        properties:
          spec: {type: object, properties: {step: {type: integer}}}
          status: {type: object, properties: {phase: {type: string}}}
---
apiVersion: writ.dev/v1
kind: ResourceRules
metadata: {name: tasks.personal.example}
spec:
  finalizers: [personal.example/cleanup]
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: topics.personal.example}
spec:
  group: personal.example
  scope: Cluster
  names: {plural: topics, kind: Topic}
  versions:
  - name: v1alpha1
    served: true
    storage: true
    schema: {openAPIV3Schema: {type: object}}
)yaml";

std::string path_of(const std::string& plural, const std::string& name_space,
                    const std::string& name) {
  return kApi + "namespaces/" + name_space + "/" + plural + (name.empty() ? "" : "/" + name);
}

}  // namespace

DefinitionFiles::DefinitionFiles() {
  std::ofstream(directory_.path() / "types.yaml") << kDefinitions;
}

std::vector<std::string> DefinitionFiles::with(std::vector<std::string> arguments) const {
  arguments.insert(arguments.end(), {"--definitions", directory_.path().string()});
  return arguments;
}

std::string note_path(const std::string& name_space, const std::string& name) {
  return path_of("notes", name_space, name);
}

std::string task_path(const std::string& name_space, const std::string& name) {
  return path_of("tasks", name_space, name);
}

HttpAnswer ResourceClient::call(const std::string& method, const std::string& path,
                                const std::string& body, const HttpFields& headers) {
  std::string type = "application/json";
  if (method == "PATCH")
    type = body.starts_with('[') ? "application/json-patch+json" : "application/merge-patch+json";
  return http.send(method, path, type, body, headers);
}

HttpAnswer ResourceClient::commit(const std::string& operations, const HttpFields& headers) {
  return call("POST", "/apis/commit", R"({"operations":)" + operations + "}", headers);
}

std::string error_text(const HttpAnswer& answer) {
  const Json body = answer.json();
  std::string text = std::to_string(answer.status) + " " + text_at(body, {"reason"});
  const Json* const details = body.find("details");
  const Json* const causes = details == nullptr ? nullptr : details->find("causes");
  if (causes == nullptr || causes->elements().empty()) return text;
  const Json& cause = causes->elements().front();
  text += " " + text_at(cause, {"reason"});
  const std::string field = text_at(cause, {"field"});
  return field == "object" ? text : text + (field.empty() ? "" : " ") + field;
}

std::string text_at(const Json& value, const std::vector<std::string>& names) {
  const Json* found = &value;
  for (const std::string& name : names) {
    if (!found->is_object()) return "";
    found = found->find(name);
    if (found == nullptr) return "";
  }
  return found->text();
}

std::string uid_of(const HttpAnswer& answer) { return text_at(answer.json(), {"metadata", "uid"}); }

std::string version_of(const HttpAnswer& answer) {
  return text_at(answer.json(), {"metadata", "resourceVersion"});
}

std::string replaced(std::string text, const std::string& from, const std::string& to) {
  for (std::size_t at = text.find(from); at != std::string::npos; at = text.find(from, at))
    text.replace(at, from.size(), to), at += to.size();
  return text;
}

std::string ResourceFixture::head() const {
  return query_one(database.conninfo(), "SELECT position FROM writ.log_head");
}

}  // namespace writ::test
