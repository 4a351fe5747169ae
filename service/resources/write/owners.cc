#include "service/resources/write/owners.h"

#include <algorithm>
#include <array>
#include <set>
#include <span>
#include "projections/resources/life_index.h"
#include "schema/text/quote.h"

namespace writ {
namespace {

constexpr std::size_t kMostOwners = 16;
constexpr std::size_t kMaxAncestors = 1000;  // all are in the read set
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
  const KnownDefinition* const type = view.find_type(api_version, kind);
  if (type == nullptr) return nullptr;
  const std::string_view name_space = object.text_at({"metadata", "namespace"});
  const ResourceName name{type->type, std::string(type->namespaced ? name_space : ""),
                          std::string(reference.text_at({"name"}))};
  const auto& owner = view.find(name).value;
  return owner ? &*owner : nullptr;
}

std::span<const JsonValue> references_of(const JsonValue* object) {
  const JsonValue* const list =
      object == nullptr ? nullptr : find_metadata(*object, "ownerReferences");
  return list == nullptr ? std::span<const JsonValue>() : *list->array();
}

bool has_owner(const JsonValue* object, const JsonValue& reference) {
  return std::ranges::any_of(references_of(object), [&](const JsonValue& one) {
    return std::ranges::all_of(
        std::array{"apiVersion", "kind", "name", "uid"},
        [&](const char* field) { return one.text_at({field}) == reference.text_at({field}); });
  });
}

auto count_controllers(const JsonValue* object) {
  return std::ranges::count_if(references_of(object), [](const JsonValue& one) {
    const JsonValue* const flag = one.find({"controller"});
    return flag != nullptr && *flag == JsonValue(true);
  });
}

/// `seen`: the owners that are known not to lead to `object`.
void refuse_cycle(const ResourceOperation& operation, const std::string& path, ObjectView& view,
                  const JsonValue& object, const JsonValue* owner,
                  std::set<const JsonValue*>& seen) {
  for (std::vector<const JsonValue*> open = {owner}; !open.empty();) {
    const JsonValue* const next = open.back();
    open.pop_back();
    if (next == nullptr || !seen.insert(next).second) continue;
    if (next->text_at({"metadata", "uid"}) == object.text_at({"metadata", "uid"}))
      fail(operation, "OwnershipCycle", path,
           "the object would own itself, directly or through others; remove the opposite reference "
           "first");
    if (seen.size() > kMaxAncestors)
      fail(operation, "TooManyOwners", path,
           "an adoption may add at most 1,000 direct and indirect owners; choose an owner further "
           "up");
    for (const JsonValue& reference : references_of(next))
      open.push_back(find_owner(view, *next, reference));
  }
}

}  // namespace

void set_owners(const ResourceOperation& operation, const JsonValue& wanted, JsonValue& metadata) {
  metadata.object()->erase("ownerReferences");
  const JsonValue* const given = find_metadata(wanted, "ownerReferences");
  if (given == nullptr) return;
  if (given->array() == nullptr) fail(operation, "FieldValueTypeInvalid", kPath, "must be a list");
  if (given->array()->size() > kMostOwners)
    fail(operation, "FieldValueInvalid", kPath, "an object has at most 16 owners");
  JsonValue::Array owners;
  for (const JsonValue& one : *given->array())
    owners.push_back(read_reference(operation, path_of(owners.size()), one));
  if (!owners.empty()) metadata["ownerReferences"] = std::move(owners);
}

bool owners_differ(const JsonValue& before, const JsonValue& after) {
  return !std::ranges::equal(references_of(&before), references_of(&after));
}

void resolve_owners(const ResourceOperation& operation, ObjectView& view, const JsonValue* before,
                    JsonValue& object) {
  if (references_of(&object).empty()) return;
  for (JsonValue& reference : *object["metadata"]["ownerReferences"].array()) {
    if (has_owner(before, reference)) continue;
    const KnownDefinition* const type =
        view.find_type(reference.text_at({"apiVersion"}), reference.text_at({"kind"}));
    // Naming an owner reveals whether it exists.
    if (type != nullptr && !type->namespaced && !operation.sees_cluster_scope)
      throw ResourceError(403, "Forbidden", "permission_denied",
                          "naming a cluster-scoped owner needs the role viewer on *");
    if (reference.text_at({"uid"}).empty())
      if (const JsonValue* const owner = find_named(view, object, reference))
        reference["uid"] = owner->text_at({"metadata", "uid"});
  }
}

const JsonValue* find_owner(ObjectView& view, const JsonValue& object, const JsonValue& reference) {
  const JsonValue* const owner = find_named(view, object, reference);
  const bool same =
      owner != nullptr && owner->text_at({"metadata", "uid"}) == reference.text_at({"uid"});
  return same ? owner : nullptr;
}

void check_owners(const ResourceOperation& operation, ObjectView& view, const JsonValue* before,
                  const JsonValue& object) {
  if (before != nullptr && count_controllers(&object) > 1 &&
      count_controllers(&object) > count_controllers(before))
    fail(operation, "FieldValueInvalid", kPath, "only one owner can be the controller");
  const std::span<const JsonValue> references = references_of(&object);
  std::set<const JsonValue*> ancestors;
  for (std::size_t i = 0; i < references.size(); ++i) {
    const JsonValue& reference = references[i];
    if (has_owner(before, reference)) continue;
    const JsonValue* const owner = find_owner(view, object, reference);
    const std::string name = std::string(reference.text_at({"kind"})) + " " +
                             quote_start(reference.text_at({"name"}), 64);
    if (owner == nullptr)
      fail(operation, "OwnerNotFound", path_of(i),
           name + " with this uid is not in the namespace; an owner must be there first");
    if (is_terminating(*owner))
      fail(operation, "OwnerTerminating", path_of(i),
           name + " is being deleted, and can own nothing new");
    if (before != nullptr) refuse_cycle(operation, path_of(i), view, object, owner, ancestors);
  }
}

}  // namespace writ
