#include "service/resources/api/delete_options.h"

#include "schema/text/quote.h"
#include "service/resources/api/path.h"
#include "service/resources/write/object.h"

namespace writ {
namespace {

void set_orphaning(bool orphan, ResourceOperation& operation) {
  if (orphan || operation.propagation != Propagation::kForeground)
    set_propagation(orphan ? "Orphan" : "Background", operation);
}

void set_precondition(const std::string& name, const std::string& value, std::string& field) {
  if (value.empty())
    throw ResourceError::bad_request("the precondition " + name +
                                     " is empty; send its value or leave it out");
  if (!field.empty() && field != value)
    throw ResourceError::bad_request("the query and the body differ in the precondition " + name +
                                     "; send only one");
  field = value;
}

std::map<std::string, std::string*> preconditions_of(ResourceOperation& operation) {
  return {{"uid", &operation.uid}, {"resourceVersion", &operation.resource_version}};
}

/// Null when it is missing or null.
const JsonValue* delete_option(const JsonValue& options, const std::string& name,
                               const std::string& type) {
  const JsonValue* const value = options.find({name});
  if (value == nullptr || value->is_null()) return nullptr;
  if (value->type_name() != type)
    throw ResourceError::bad_request(name + " must be of type " + type + ", not " +
                                     std::string(value->type_name()));
  return value;
}

}  // namespace

void set_propagation(std::string_view name, ResourceOperation& operation) {
  static const std::map<std::string_view, Propagation> policies = {
      {"Background", Propagation::kBackground},
      {"Foreground", Propagation::kForeground},
      {"Orphan", Propagation::kOrphan}};
  if (name.empty()) return;
  const auto found = policies.find(name);
  if (found == policies.end())
    throw ResourceError::bad_request(
        "propagationPolicy must be Background, Foreground or Orphan, not " + quote_start(name, 64));
  if (operation.propagation != Propagation::kDefault && operation.propagation != found->second)
    throw ResourceError::bad_request(
        "the request names different propagation policies; send one propagationPolicy and no "
        "orphanDependents");
  operation.propagation = found->second;
}

void read_preconditions(const std::map<std::string, std::string>& parameters,
                        ResourceOperation& operation) {
  for (const auto& [name, field] : preconditions_of(operation)) {
    const auto given = parameters.find(name);
    if (given == parameters.end()) continue;
    if (operation.verb == ResourceOperation::Verb::kCreate)
      throw ResourceError::bad_request(
          name + " in the query is a precondition, which a create cannot have");
    set_precondition(name, given->second, *field);
  }
}

void read_delete_options(std::string_view body, std::map<std::string, std::string>& parameters,
                         ResourceOperation& operation) {
  const JsonValue options = body.empty() ? JsonValue(JsonValue::Object()) : parse_body(body);
  if (options.object() == nullptr)
    throw ResourceError::bad_request("DeleteOptions must be an object");
  add_unknown_fields(&options, "",
                     {"apiVersion", "dryRun", "gracePeriodSeconds",
                      "ignoreStoreReadErrorWithClusterBreakingPotential", "kind",
                      "orphanDependents", "preconditions", "propagationPolicy"},
                     operation.unknown);
  add_unknown_fields(delete_option(options, "preconditions", "object"), "preconditions.",
                     {"resourceVersion", "uid"}, operation.unknown);

  set_propagation(parameter(parameters, "propagationPolicy"), operation);
  if (const JsonValue* const policy = delete_option(options, "propagationPolicy", "string"))
    set_propagation(*policy->string(), operation);
  // Without a value it is true, as in Kubernetes.
  if (const auto given = parameters.find("orphanDependents"); given != parameters.end())
    set_orphaning(given->second.empty() || is_true(parameters, "orphanDependents"), operation);
  if (const JsonValue* const orphan = delete_option(options, "orphanDependents", "boolean"))
    set_orphaning(*orphan->boolean(), operation);

  for (const auto& [name, field] : preconditions_of(operation))
    if (const JsonValue* const given = options.find({"preconditions", name});
        given != nullptr && !given->is_null())
      set_precondition(name, optional_text(options, "preconditions", name), *field);

  const JsonValue* const dry_run = delete_option(options, "dryRun", "array");
  if (dry_run == nullptr || dry_run->array()->empty()) return;
  if (*dry_run != JsonValue(JsonValue::Array{"All"}))
    throw ResourceError::bad_request("dryRun must be [\"All\"]");
  parameters["dryRun"] = "All";
}

}  // namespace writ
