#include "service/resources/api/write_request.h"

#include <algorithm>

#include "projections/resources/life_index.h"
#include "schema/text/quote.h"
#include "service/resources/api/delete_options.h"
#include "service/resources/api/scale.h"
#include "service/resources/api/yaml_body.h"
#include "service/resources/kubernetes_messages.h"
#include "service/resources/write/object.h"

namespace writ {
namespace {

using Verb = ResourceOperation::Verb;
using Part = ResourceOperation::Part;

/// Without its parameters, in lower case.
std::string media_type(const RequestContext& context) {
  std::string_view type = context.http->head.field("Content-Type");
  type = trim_blanks(type.substr(0, type.find(';')));
  std::string lower(type);
  for (char& c : lower)
    if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
  return lower;
}

[[noreturn]] void refuse_media_type(const std::string& type, const std::string& allowed) {
  throw ResourceError(
      415, "UnsupportedMediaType", "UnsupportedMediaType",
      "the media type " + quote_start(type, 128) + " is not supported here; send " + allowed);
}

bool has_patch_directive(const JsonValue& patch) {
  return patch.object() != nullptr && std::ranges::any_of(*patch.object(), [](const auto& member) {
           return member.first.starts_with('$') || has_patch_directive(member.second);
         });
}

void read_patch(const RequestContext& context, std::string_view body,
                ResourceOperation& operation) {
  constexpr char kPatchTypes[] = "application/merge-patch+json or application/json-patch+json";
  const std::string type = media_type(context);
  if (type.starts_with("application/apply-patch+"))
    throw ResourceError(
        415, "UnsupportedMediaType", "UnsupportedMediaType",
        "server-side apply is not supported; use kubectl apply without --server-side, or send " +
            std::string(kPatchTypes));
  const bool is_strategic =
      type == "application/strategic-merge-patch+json" && operation.type->built_in != BuiltIn::kNo;
  operation.verb = type == "application/json-patch+json" ? Verb::kJsonPatch : Verb::kMergePatch;
  if (operation.verb == Verb::kMergePatch && type != "application/merge-patch+json" &&
      !is_strategic)
    refuse_media_type(type, kPatchTypes);
  operation.body = parse_body(body);
  // Otherwise it means the same as a merge patch.
  if (is_strategic && (has_patch_directive(operation.body) || !owners_of(operation.body).empty()))
    refuse_media_type(type, kPatchTypes);
}

/// Decoded, it can take far more memory than JSON of the same size.
JsonValue parse_protobuf_body(std::string_view body) {
  if (body.size() > (64 << 10))
    throw ResourceError::too_large("a protobuf body has at most 64 KiB; send JSON");
  return decode_kubernetes_protobuf(body);
}

}  // namespace

void refuse_method(const std::string& allowed) {
  throw ResourceError(405, "MethodNotAllowed", "MethodNotAllowed",
                      "this HTTP method is not allowed here; there is " + allowed);
}

bool has_yaml_body(const RequestContext& context) {
  return media_type(context) == "application/yaml";
}

JsonValue parse_object_body(const RequestContext& context, std::string_view body,
                            const Definitions& definitions) {
  const std::string type = media_type(context);
  if (type == "application/yaml") return parse_yaml_body(body, definitions);
  if (type == "application/vnd.kubernetes.protobuf" && body.starts_with(kProtobufMagic))
    return parse_protobuf_body(body);
  if (!type.empty() && type != "application/json")
    refuse_media_type(type, "application/json or application/yaml");
  return parse_body(body);
}

ResourceOperation read_write_request(const RequestContext& context, const Definitions& definitions,
                                     const ResourcePath& what, std::string_view body,
                                     std::map<std::string, std::string>& parameters) {
  const std::string_view method = context.http->head.method;
  ResourceOperation operation{Verb::kCreate,
                              what.part == "status" ? Part::kStatus : Part::kObject,
                              what.type,
                              what.name_space,
                              what.name,
                              "",
                              "",
                              {},
                              false};
  if (method == "POST" && what.name.empty()) {
    operation.body = parse_object_body(context, body, definitions);
    set_namespace(operation);
    operation.name = operation.type->built_in == BuiltIn::kNo
                         ? ""
                         : operation.body.text_at({"metadata", "name"});
  } else if (method == "PUT" && !what.name.empty()) {
    operation.verb = Verb::kReplace;
    operation.body = parse_object_body(context, body, definitions);
  } else if (method == "PATCH" && !what.name.empty()) {
    read_patch(context, body, operation);
  } else if (method == "DELETE" && !what.name.empty() && what.part.empty()) {
    operation.verb = Verb::kDelete;
    read_delete_options(
        body.starts_with(kProtobufMagic) ? json_text(parse_protobuf_body(body)) : body, parameters,
        operation);
  } else {
    refuse_method(what.name.empty()   ? "GET and POST"
                  : what.part.empty() ? "DELETE, GET, PATCH and PUT"
                                      : "GET, PATCH and PUT");
  }
  if (what.part == "scale") change_by_scale(operation);
  return operation;
}

}  // namespace writ
