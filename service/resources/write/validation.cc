#include "service/resources/write/validation.h"

#include "service/resources/built_in_types.h"
#include "service/resources/conditions.h"

namespace writ {

void note_unknown(const ResourceOperation& operation, const std::vector<std::string>& more,
                  std::vector<std::string>& unknown) {
  unknown.insert(unknown.end(), more.begin(), more.end());
  if (!operation.strict || unknown.empty()) return;
  std::string fields;
  for (const std::string& field : unknown) fields += (fields.empty() ? "" : ", ") + field;
  throw ResourceError::bad_request("unknown fields: " + fields);
}

void apply_schema(const ResourceOperation& operation, JsonValue& object, const JsonValue* before,
                  std::vector<std::string>& unknown, const ReserveMemory& reserve) {
  Schema::Outcome outcome = operation.type->schema.normalise(object, before, reserve);
  note_unknown(operation, outcome.unknown, unknown);
  if (!outcome.faults.empty())
    throw ResourceError::invalid(operation.about(), std::move(outcome.faults));
  complete_built_in(operation, object);
  check_conditions(operation, before, object);
  sort_lists(operation.type->sorted, &object);
}

ResourceChange change_of(const ResourceWrite& write, const ResourceOperation& operation,
                         const JsonValue* before, const JsonValue* after) {
  using Change = ResourceChange;
  Change change{
      Change::Operation::kUpdate, Change::Part::kAll, before, after, write.actor, write.now};
  if (before == nullptr) change.operation = Change::Operation::kCreate;
  if (after == nullptr) change.operation = Change::Operation::kDelete;
  if (operation.part == ResourceOperation::Part::kStatus) change.part = Change::Part::kStatus;
  if (operation.part == ResourceOperation::Part::kMetadata) change.part = Change::Part::kMetadata;
  return change;
}

}  // namespace writ
