#include "service/resources/error.h"

#include "schema/json/value.h"
#include "schema/text/quote.h"

namespace writ {
namespace {

std::string group_suffix(const ResourceName& what) {
  return what.type.group.empty() ? "" : "." + what.type.group;
}

/// `notes.personal.example "n1"`
std::string text_of(const ResourceName& what) {
  return what.type.plural + group_suffix(what) + " " + quote(what.name);
}

ResourceError about(ResourceError error, const ResourceName& what) {
  error.about = what;
  return error;
}

JsonValue details_of(const ResourceName& what, const std::string& uid) {
  JsonValue details;
  details["name"] = what.name;
  details["group"] = what.type.group;
  details["kind"] = what.type.plural;
  if (!uid.empty()) details["uid"] = uid;
  return details;
}

/// Without the field's path at its beginning: clients print `field` before it. In a commit, the
/// fault's path also names the operation.
std::string message_of_cause(const SchemaFault& fault) {
  const std::size_t end = fault.message.find(": ");
  const bool has_path = end != std::string::npos && end > 0 &&
                        ("." + fault.path).ends_with("." + fault.message.substr(0, end));
  return has_path ? fault.message.substr(end + 2) : fault.message;
}

JsonValue status_object(const char* status) {
  JsonValue object;
  object["kind"] = "Status";
  object["apiVersion"] = "v1";
  object["metadata"] = JsonValue::Object();
  object["status"] = status;
  return object;
}

}  // namespace

ResourceError ResourceError::not_found(const ResourceName& what) {
  return writ::about({404, "NotFound", "ResourceNotFound", text_of(what) + " not found"}, what);
}

ResourceError ResourceError::already_exists(const ResourceName& what) {
  return writ::about(
      {409, "AlreadyExists", "ResourceAlreadyExists", text_of(what) + " already exists"}, what);
}

ResourceError ResourceError::version_conflict(const ResourceName& what, const std::string& why) {
  return writ::about({409, "Conflict", "ResourceVersionConflict",
                      text_of(what) + " was changed meanwhile: " + why + "; read it and try again"},
                     what);
}

ResourceError ResourceError::incarnation_changed(const ResourceName& what, const std::string& uid) {
  return writ::about({409, "Conflict", "ResourceIncarnationChanged",
                      text_of(what) + " is another object now, with the uid " + uid},
                     what);
}

ResourceError ResourceError::bad_request(const std::string& message) {
  return {400, "BadRequest", "BadRequest", message};
}

ResourceError ResourceError::invalid(const ResourceName& what, const std::string& cause,
                                     const std::string& path, const std::string& message) {
  return invalid(what, {{cause, path, message}});
}

ResourceError ResourceError::invalid(const ResourceName& what, std::vector<SchemaFault> faults) {
  std::string message = what.type.kind + group_suffix(what) + " " + quote(what.name);
  message += " is invalid: ";
  if (faults.size() > 1) message += "[";
  for (std::size_t i = 0; i < faults.size(); ++i)
    message += (i == 0 ? "" : ", ") + faults[i].message;
  if (faults.size() > 1) message += "]";
  ResourceError error = writ::about({422, "Invalid", "", message}, what);
  error.causes = std::move(faults);
  return error;
}

ResourceError ResourceError::too_large(const std::string& message) {
  return {413, "RequestEntityTooLarge", "ResourceTooLarge", message};
}

std::string status_json(const ResourceError& error) {
  JsonValue status = status_object("Failure");
  status["message"] = error.what();
  status["reason"] = error.reason;
  status["code"] = error.status;
  JsonValue& details = status["details"];
  if (!error.about.name.empty()) details = details_of(error.about, error.uid);
  JsonValue::Array causes;
  for (const SchemaFault& fault : error.causes) {
    JsonValue cause;
    cause["reason"] = fault.reason;
    cause["message"] = message_of_cause(fault);
    // kubectl prints "FIELD: MESSAGE", even without a field.
    if (!fault.path.empty() || error.status == 422)
      cause["field"] = fault.path.empty() ? "object" : fault.path;
    causes.push_back(std::move(cause));
  }
  details["causes"] = std::move(causes);
  return json_text(status);
}

std::string deleted_json(const ResourceName& what, const std::string& uid) {
  JsonValue status = status_object("Success");
  status["details"] = details_of(what, uid);
  return json_text(status);
}

}  // namespace writ
