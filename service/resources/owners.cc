#include "service/resources/owners.h"

#include "projections/resources/life_index.h"
#include "schema/text/quote.h"

namespace writ {
namespace {

constexpr std::size_t kMostOwners = 16;
constexpr char kPath[] = "metadata.ownerReferences";

[[noreturn]] void fail(const ResourceOperation& operation, const std::string& cause,
                       const std::string& path, const std::string& rule) {
  throw ResourceError::invalid(operation.about(), cause, path, path + ": " + rule);
}

std::string path_of(std::size_t place) {
  return std::string(kPath) + "[" + std::to_string(place) + "]";
}

/// One owner reference with only the known fields.
JsonValue read_reference(const ResourceOperation& operation, const std::string& path,
                         const JsonValue& given) {
  JsonValue reference;
  for (const char* const field : {"apiVersion", "kind", "name", "uid"}) {
    const std::string text(given.text_at({field}));
    if (text.empty() && std::string_view(field) != "uid")
      fail(operation, "FieldValueRequired", path + "." + field, "is required");
    reference[field] = text;
  }
  for (const char* const field : {"controller", "blockOwnerDeletion"}) {
    const JsonValue* const flag = given.find({field});
    if (flag == nullptr || flag->is_null()) continue;
    if (*flag != JsonValue(true) && *flag != JsonValue(false))
      fail(operation, "FieldValueTypeInvalid", path + "." + field, "must be true or false");
    reference[field] = *flag;
  }
  return reference;
}

/// For any uid. An owner is in the same namespace, or in none.
const JsonValue* find_named(ObjectView& view, const JsonValue& object, const JsonValue& reference) {
  const std::string_view api_version = reference.text_at({"apiVersion"});
  const std::string_view kind = reference.text_at({"kind"});
  const KnownDefinition* const type = view.definitions().find_kind(api_version, kind);
  if (type == nullptr) return nullptr;
  const std::string_view name_space = object.text_at({"metadata", "namespace"});
  return view.get(api_version, kind, type->namespaced ? name_space : "",
                  reference.text_at({"name"}));
}

}  // namespace

void set_owners(const ResourceOperation& operation, ObjectView& view, JsonValue& object) {
  const JsonValue* const given = operation.body.find({"metadata", "ownerReferences"});
  if (given == nullptr || given->is_null()) return;
  if (given->array() == nullptr) fail(operation, "FieldValueTypeInvalid", kPath, "must be a list");
  if (given->array()->size() > kMostOwners)
    fail(operation, "FieldValueInvalid", kPath, "an object has at most 16 owners");
  JsonValue::Array owners;
  for (const JsonValue& one : *given->array()) {
    const std::string path = path_of(owners.size());
    JsonValue reference = read_reference(operation, path, one);
    if (reference.text_at({"uid"}).empty())
      if (const JsonValue* const owner = find_named(view, object, reference))
        reference["uid"] = owner->text_at({"metadata", "uid"});
    owners.push_back(std::move(reference));
  }
  if (!owners.empty()) object["metadata"]["ownerReferences"] = std::move(owners);
}

const JsonValue* find_owner(ObjectView& view, const JsonValue& object, const JsonValue& reference) {
  const JsonValue* const owner = find_named(view, object, reference);
  const bool same =
      owner != nullptr && owner->text_at({"metadata", "uid"}) == reference.text_at({"uid"});
  return same ? owner : nullptr;
}

void check_owners(const ResourceOperation& operation, ObjectView& view, const JsonValue& object) {
  const JsonValue* const references = object.find({"metadata", "ownerReferences"});
  if (references == nullptr) return;
  for (std::size_t i = 0; i < references->array()->size(); ++i) {
    const JsonValue& reference = (*references->array())[i];
    const JsonValue* const owner = find_owner(view, object, reference);
    const std::string name = std::string(reference.text_at({"kind"})) + " " +
                             quote_start(reference.text_at({"name"}), 64);
    if (owner == nullptr)
      fail(operation, "OwnerNotFound", path_of(i),
           name + " with this uid is not in the namespace; an owner must be there first");
    if (is_terminating(*owner))
      fail(operation, "OwnerTerminating", path_of(i),
           name + " is being deleted, and can own nothing new");
  }
}

}  // namespace writ
