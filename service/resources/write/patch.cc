#include "service/resources/write/patch.h"

#include "schema/json/json_patch.h"
#include "schema/json/merge_patch.h"
#include "service/resources/write/object.h"

namespace writ {
namespace {

constexpr std::size_t kMaxPatchedBytes = 2 << 20;

void check_identity(const ResourceOperation& operation, const JsonValue& stored,
                    const std::string& now, std::string_view uid, std::string_view version) {
  const std::string_view is = stored.text_at({"metadata", "uid"});
  if (!uid.empty() && uid != is)
    throw ResourceError::incarnation_changed(operation.about(), std::string(is));
  if (!version.empty() && version != now)
    throw ResourceError::version_conflict(
        operation.about(), "its resourceVersion is " + now + ", not " + std::string(version));
}

void apply_steps(const ResourceOperation& operation, const JsonValue& body, JsonValue& patched,
                 const ReserveMemory& reserve) {
  const auto patch = read_json_patch(body);
  if (const auto* fault = std::get_if<JsonFault>(&patch))
    throw ResourceError::bad_request("the JSON patch is malformed" +
                                     (fault->pointer.empty() ? "" : " at " + fault->pointer) +
                                     ": " + fault->message);
  // Some extra room, because normalising may make the object smaller.
  const auto failure =
      apply_json_patch(patched, std::get<JsonPatch>(patch), kMaxPatchedBytes, reserve);
  if (!failure) return;
  const std::string message =
      "step " + std::to_string(failure->step + 1) + " of the patch: " + failure->message;
  switch (failure->kind) {
    case PatchFailure::Kind::kTestFailed:
      throw ResourceError::invalid(operation.about(), "TEST_OPERATION_FAILED", "", message);
    case PatchFailure::Kind::kCannotApply:
      throw ResourceError::invalid(operation.about(), "PatchCannotBeApplied", "", message);
    case PatchFailure::Kind::kTooLarge:
      throw ResourceError::too_large(message);
  }
}

}  // namespace

void check_preconditions(const ResourceOperation& operation, const JsonValue& stored,
                         const std::string& version) {
  check_identity(operation, stored, version, operation.uid, operation.resource_version);
}

JsonValue patched_object(const ResourceOperation& operation, const JsonValue& stored,
                         const std::string& version, const ReserveMemory& reserve) {
  using Verb = ResourceOperation::Verb;
  const JsonValue& body = operation.body;
  if (operation.verb != Verb::kJsonPatch) {
    // The uid and resourceVersion in the body are conditions, too.
    const std::string uid = optional_text(body, "metadata", "uid");
    const std::string given = optional_text(body, "metadata", "resourceVersion");
    check_identity(operation, stored, version, uid, given);
    // In a commit it is required for every object, except those that the commit itself creates.
    if (operation.verb == Verb::kReplace && operation.part != ResourceOperation::Part::kWhole &&
        given.empty())
      throw ResourceError::invalid(operation.about(), "FieldValueRequired",
                                   "metadata.resourceVersion",
                                   "metadata.resourceVersion: is required for a replacement; "
                                   "send the one that you have read");
  }
  check_preconditions(operation, stored, version);
  if (operation.verb == Verb::kReplace) return body;
  JsonValue patched = stored;
  patched["metadata"]["resourceVersion"] = version;
  if (operation.verb == Verb::kMergePatch) {
    apply_merge_patch(patched, body);
  } else {
    apply_steps(operation, body, patched, reserve);
    const JsonValue* const now = patched.find({"metadata", "resourceVersion"});
    if (now == nullptr || *now != JsonValue(version))
      throw ResourceError::invalid(operation.about(), "FieldValueInvalid",
                                   "metadata.resourceVersion",
                                   "metadata.resourceVersion: cannot be written; `test` it");
  }
  return patched;
}

}  // namespace writ
