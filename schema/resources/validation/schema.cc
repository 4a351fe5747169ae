#include "schema/resources/schema.h"

#include "schema/resources/validation/schema_node.h"
#include "schema/text/room.h"

namespace writ {
namespace {

constexpr std::size_t kMostUnknownText = 64 * 1024;
/// An object of a megabyte may need a default at every third byte.
constexpr std::size_t kMostDefaults = 4 * 1024 * 1024;

class Shaper {
 public:
  Shaper(std::vector<std::string>* unknown, const ReserveMemory& reserve)
      : unknown_(unknown), reserve_(reserve) {}

  void shape(const SchemaNode& node, JsonValue* value, const FieldPath& path) {
    if (JsonValue::Object* const members = value->object()) {
      shape_members(node, members, path);
    } else if (JsonValue::Array* const elements = value->array();
               elements != nullptr && node.items != nullptr) {
      for (std::size_t i = 0; i < elements->size() && !too_large_; ++i) {
        JsonValue& element = (*elements)[i];
        if (element.is_null() && !node.items->nullable && node.items->default_value)
          fill(*node.items, &element);
        else
          shape(*node.items, &element, path.element(i));
      }
    }
  }

  bool has_filled() const { return filled_ > 0; }
  bool too_large() const { return too_large_; }

 private:
  void shape_members(const SchemaNode& node, JsonValue::Object* members, const FieldPath& path) {
    for (auto member = members->begin(); member != members->end() && !too_large_;) {
      auto& [name, value] = *member;
      const SchemaNode* const schema = node.member(name);
      bool stays = true;
      if (node.is_implied(name)) {
        // Not ours to change.
      } else if (schema == nullptr) {
        stays = node.keeps_unknown || node.any_additional;
        if (!stays) tell_unknown(path.member(name));
      } else if (!value.is_null() || schema->nullable) {
        shape(*schema, &value, path.member(name));
      } else if (schema->default_value) {
        fill(*schema, &value);
      } else {
        stays = false;
      }
      member = stays ? std::next(member) : members->erase(member);
    }
    for (const auto& [name, schema] : node.properties) {
      if (!schema->default_value || node.is_implied(name)) continue;
      if (too_large_) return;
      const auto place = members->lower_bound(name);
      if (place != members->end() && place->first == name) continue;
      fill(*schema, &members->emplace_hint(place, name, JsonValue())->second);
    }
  }

  void fill(const SchemaNode& schema, JsonValue* value) {
    filled_ += schema.default_size;
    too_large_ = filled_ > kMostDefaults;
    if (too_large_) return;
    if (reserve_) reserve_(kBytesPerJsonMember + kMaxParsedRatio * schema.default_size);
    *value = *schema.default_value;
  }

  void tell_unknown(const FieldPath& path) {
    if (room_.left_out() > 0) return;
    std::string text = path.text();
    if (room_.take(text.size())) unknown_->push_back(std::move(text));
  }

  std::vector<std::string>* unknown_;
  const ReserveMemory& reserve_;
  TextRoom room_{kMostUnknownText};
  std::size_t filled_ = 0;
  bool too_large_ = false;
};

}  // namespace

bool shape_value(const SchemaNode& node, JsonValue* value, std::vector<std::string>* unknown,
                 const ReserveMemory& reserve) {
  Shaper shaper(unknown, reserve);
  shaper.shape(node, value, FieldPath());
  return !shaper.too_large();
}

Schema::Schema() = default;
Schema::Schema(const JsonValue& declaration) : root_(read_schema(declaration)) {}

const JsonValue& Schema::declaration() const {
  static const JsonValue none;
  if (root_ == nullptr) return none;
  SchemaNode::Declaration& declared = *root_->declaration;
  std::call_once(declared.parsing, [&] { declared.parsed = copy_declaration(); });
  return declared.parsed;
}

std::string_view Schema::declaration_text() const {
  return root_ == nullptr ? std::string_view("null") : root_->declaration->text;
}

JsonValue Schema::copy_declaration() const {
  return std::get<JsonValue>(parse_json(declaration_text()));
}

bool Schema::has_defaults() const { return root_ != nullptr && root_->has_defaults; }

bool Schema::fill_defaults(JsonValue& object, const ReserveMemory& reserve) const {
  if (!has_defaults()) return false;
  std::vector<std::string> unknown;
  Shaper shaper(&unknown, reserve);
  shaper.shape(*root_, &object, FieldPath());
  return shaper.has_filled() && !shaper.too_large();
}

std::shared_ptr<const cel::View> Schema::view() const {
  return std::make_shared<const cel::View>(root_ == nullptr ? cel::View() : view_of(*root_, true));
}

bool Schema::has_field(std::string_view pointer) const {
  for (const SchemaNode* node = root_.get(); node != nullptr && !pointer.empty();) {
    while (node->items != nullptr) node = node->items.get();
    const std::string name = take_pointer_step(&pointer);
    if (node->is_implied(name)) return true;
    const SchemaNode* const member = node->member(name);
    if (member == nullptr) return node->keeps_unknown || node->any_additional;
    node = member;
  }
  return true;
}

bool Schema::has_transition_rules() const { return root_ != nullptr && root_->compares; }

Schema Schema::skipping_unchanged_values() const {
  Schema skipping = *this;
  skipping.skips_unchanged_ = true;
  return skipping;
}

Schema::Outcome Schema::normalise(JsonValue& object, const JsonValue* before) const {
  return normalise(object, before, {});
}

Schema::Outcome Schema::normalise(JsonValue& object, const JsonValue* before,
                                  const ReserveMemory& reserve) const {
  Outcome outcome;
  if (root_ == nullptr) return outcome;
  if (!shape_value(*root_, &object, &outcome.unknown, reserve)) {
    outcome.faults.push_back(
        {"FieldValueTooLong", "", "Too long: the defaults of the object have more than 4 MiB"});
    return outcome;
  }
  if (before == nullptr || !root_->compares) {
    check_value(*root_, object, nullptr, &outcome.faults);
    if (outcome.faults.empty() || before == nullptr) return outcome;
  }
  // Compared with what the old value would be today: a new default does not change the value around
  // it.
  JsonValue shaped = *before;
  std::vector<std::string> ignored;
  outcome.faults.clear();
  const bool whole = shape_value(*root_, &shaped, &ignored, reserve);
  check_value(*root_, object, whole ? &shaped : before, &outcome.faults, !skips_unchanged_);
  return outcome;
}

}  // namespace writ
