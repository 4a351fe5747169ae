#include "schema/settings/setting.h"

#include <algorithm>

#include "schema/json/fields_by_number.h"

namespace writ {
namespace {

namespace pb = google::protobuf;
namespace fs = flyteidl2::settings;

void add_settings(const pb::Descriptor& type, const Setting& group, std::vector<Setting>* all) {
  for (const pb::FieldDescriptor* field : fields_by_number(type)) {
    if (field->cpp_type() != pb::FieldDescriptor::CPPTYPE_MESSAGE || field->is_repeated()) continue;
    Setting setting = group;
    setting.path += (group.path.empty() ? "" : ".") + field->name();
    setting.steps.push_back(field);
    if (const auto shape = leaf_shape(*field->message_type())) {
      setting.shape = *shape;
      all->push_back(std::move(setting));
    } else {
      add_settings(*field->message_type(), setting, all);
    }
  }
}

}  // namespace

std::string Setting::description() const { return steps.back()->options().GetExtension(fs::desc); }

const pb::Message* Setting::find_in(const fs::Settings& settings) const {
  const pb::Message* message = &settings;
  for (const pb::FieldDescriptor* step : steps) {
    const pb::Reflection* const reflection = message->GetReflection();
    if (!reflection->HasField(*message, step)) return nullptr;
    message = &reflection->GetMessage(*message, step);
  }
  return message;
}

pb::Message* Setting::make_in(fs::Settings* settings) const {
  pb::Message* message = settings;
  for (const pb::FieldDescriptor* step : steps)
    message = message->GetReflection()->MutableMessage(message, step);
  return message;
}

void Setting::clear_in(fs::Settings* settings) const {
  if (find_in(*settings) == nullptr) return;
  pb::Message* message = settings;
  for (std::size_t i = 0; i + 1 < steps.size(); ++i)
    message = message->GetReflection()->MutableMessage(message, steps[i]);
  message->GetReflection()->ClearField(message, steps.back());
}

fs::SettingState Setting::state_in(const fs::Settings& settings) const {
  const pb::Message* leaf = find_in(settings);
  return leaf == nullptr ? fs::SETTING_STATE_INHERIT
                         : static_cast<fs::SettingState>(leaf_state(*leaf, shape));
}

const fs::StringMap* Setting::map_in(const fs::Settings& settings) const {
  if (!shape.is_string_map() || state_in(settings) != fs::SETTING_STATE_VALUE) return nullptr;
  const pb::Message* leaf = find_in(settings);
  return &static_cast<const fs::StringMap&>(leaf->GetReflection()->GetMessage(*leaf, shape.value));
}

const std::vector<Setting>& all_settings() {
  static const std::vector<Setting> settings = [] {
    std::vector<Setting> all;
    add_settings(*fs::Settings::descriptor(), {}, &all);
    return all;
  }();
  return settings;
}

const Setting* find_setting(const std::string& path) {
  const auto found = std::ranges::find(all_settings(), path, &Setting::path);
  return found == all_settings().end() ? nullptr : &*found;
}

}  // namespace writ
