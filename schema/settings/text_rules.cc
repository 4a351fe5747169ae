#include "schema/settings/text_rules.h"

#include <algorithm>
#include <map>
#include <string>

#include "schema/formats/name_syntax.h"
#include "schema/json/fields_by_number.h"
#include "schema/settings/leaf_rules.h"
#include "schema/text/near_miss.h"
#include "schema/text/quote.h"

namespace writ {
namespace {

namespace pb = google::protobuf;
using schema::v1::EnumOptionRule;

std::string listed(const pb::RepeatedPtrField<std::string>& allowed) {
  std::string list = "empty";
  for (int i = 0; i < allowed.size(); ++i) {
    list += (i + 1 == allowed.size() ? " or " : ", ") + quote(allowed[i]);
  }
  return list;
}

/// The texts that an EnumOptionRule allows. Each comes with the name of its enum value, in the same
/// order: people write that name by mistake.
struct OptionNames {
  std::vector<std::string> allowed;
  std::vector<std::string> enum_names;
  std::string option_name;
};

OptionNames option_names(const EnumOptionRule& rule) {
  const pb::DescriptorPool& pool = *pb::DescriptorPool::generated_pool();
  const pb::EnumDescriptor* type = pool.FindEnumTypeByName(rule.enum_());
  const pb::FieldDescriptor* option = pool.FindExtensionByName(rule.option());
  GOOGLE_CHECK(type && option) << "a rule names what does not exist: " << rule.ShortDebugString();
  OptionNames names;
  names.option_name = option->name();
  for (int i = 0; i < type->value_count(); ++i) {
    const pb::EnumValueOptions& options = type->value(i)->options();
    if (!options.GetReflection()->HasField(options, option)) continue;
    names.allowed.push_back(options.GetReflection()->GetString(options, option));
    names.enum_names.push_back(type->value(i)->name());
  }
  return names;
}

std::string hint(const OptionNames& names, const std::string& value) {
  const auto same = std::find(names.enum_names.begin(), names.enum_names.end(), value);
  const std::string near =
      same != names.enum_names.end()
          ? names.allowed[static_cast<std::size_t>(same - names.enum_names.begin())]
          : nearest_name(value, names.allowed);
  return near.empty() ? "" : " (did you mean " + quote(near) + "?)";
}

void check_enum_option(const Leaf& leaf, const pb::FieldDescriptor& field, const std::string& value,
                       Violations* violations) {
  const EnumOptionRule& rule = rules_of(field).enum_option();
  thread_local std::map<const EnumOptionRule*, OptionNames> known;
  OptionNames& names = known[&rule];
  if (names.allowed.empty()) names = option_names(rule);
  if (std::count(names.allowed.begin(), names.allowed.end(), value) != 0) return;
  violations->push_back({leaf.path + "." + field.name(),
                         "invalid " + shown_path(leaf) + " " + field.name() + " " +
                             shown_value(value) + ": must be one of the " + rule.enum_() + " " +
                             names.option_name + " values" + hint(names, value)});
}

}  // namespace

void check_texts(const std::vector<Leaf>& leaves, Violations* violations) {
  for (const Leaf& leaf : leaves) {
    if (!leaf.has_value() || !rules_of(*leaf.field).has_text()) continue;
    const schema::v1::TextRule& rule = rules_of(*leaf.field).text();
    const std::string value = text_value(leaf);
    if (value.empty()) continue;
    const auto start = [&] {
      return "invalid " + shown_path(leaf) + " " + shown_value(value) + ": must ";
    };
    const auto& allowed = rule.allowed();
    if (const auto broken = broken_syntax(rule.syntax(), value); !broken.empty()) {
      violations->push_back({leaf.path, start() + std::string(broken)});
    } else if (!allowed.empty() && std::count(allowed.begin(), allowed.end(), value) == 0) {
      violations->push_back({leaf.path, start() + "be " + listed(allowed)});
    }
  }
}

void check_enum_options(const std::vector<Leaf>& leaves, Violations* violations) {
  for (const Leaf& leaf : leaves) {
    if (!leaf.has_value() || !leaf.shape.value->message_type()) continue;
    const pb::Message& message =
        leaf.message->GetReflection()->GetMessage(*leaf.message, leaf.shape.value);
    for (const pb::FieldDescriptor* field : fields_by_number(*message.GetDescriptor())) {
      if (!rules_of(*field).has_enum_option()) continue;
      check_enum_option(leaf, *field, message.GetReflection()->GetString(message, field),
                        violations);
    }
  }
}

}  // namespace writ
