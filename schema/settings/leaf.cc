#include "schema/settings/leaf.h"

namespace writ {
namespace {

namespace pb = google::protobuf;

void list_leaves(const pb::Message& message, const std::string& prefix, LeafList* list) {
  const pb::Reflection* const reflection = message.GetReflection();
  std::vector<const pb::FieldDescriptor*> present;
  // ListFields orders by number.
  reflection->ListFields(message, &present);
  if (present.empty()) list->has_empty_group = true;
  for (const pb::FieldDescriptor* field : present) {
    if (field->cpp_type() != pb::FieldDescriptor::CPPTYPE_MESSAGE || field->is_repeated()) continue;
    const pb::Message& child = reflection->GetMessage(message, field);
    std::string path = prefix + field->name();
    if (const auto shape = leaf_shape(*field->message_type())) {
      list->leaves.push_back({std::move(path), field, &child, *shape, leaf_state(child, *shape)});
    } else {
      list_leaves(child, path + ".", list);
    }
  }
}

}  // namespace

bool LeafShape::is_string_map() const {
  return value->message_type() == flyteidl2::settings::StringMap::descriptor();
}

std::optional<LeafShape> leaf_shape(const pb::Descriptor& type) {
  static const auto* const kState = flyteidl2::settings::SettingState_descriptor();
  static const auto* const kLevel = flyteidl2::settings::ScopeLevel_descriptor();
  if (type.field_count() != 3) return std::nullopt;
  LeafShape shape{};
  for (int i = 0; i < 3; ++i) {
    const pb::FieldDescriptor* field = type.field(i);
    if (field->is_repeated()) return std::nullopt;
    const pb::EnumDescriptor* const enum_type = field->enum_type();
    if (enum_type == kState) {
      shape.state = field;
    } else if (enum_type == kLevel) {
      shape.scope_level = field;
    } else {
      shape.value = field;
    }
  }
  if (!shape.state || !shape.scope_level || !shape.value) return std::nullopt;
  return shape;
}

bool is_leaf(const pb::Descriptor& type) { return leaf_shape(type).has_value(); }

int leaf_state(const pb::Message& leaf, const LeafShape& shape) {
  return leaf.GetReflection()->GetEnumValue(leaf, shape.state);
}

void for_each_leaf(const pb::Message& settings, const std::function<void(const Leaf&)>& visit) {
  const LeafList list(settings);
  for (const Leaf& leaf : list.leaves) visit(leaf);
}

LeafList::LeafList(const pb::Message& settings) {
  leaves.reserve(24);
  list_leaves(settings, "", this);
}

}  // namespace writ
