#pragma once

#include <optional>
#include <string>
#include <vector>

#include "schema/settings/setting.h"
#include "writ/audit/v1/audit.pb.h"

namespace writ {

/// A scalar leaf, the string of a map entry, or neither for no value. Points into its settings.
struct SlotValue {
  const google::protobuf::Message* leaf = nullptr;
  const std::string* entry = nullptr;

  bool is_none() const { return leaf == nullptr && entry == nullptr; }
};

/// What a lock or an exception names: a setting, or one entry of a map.
struct SettingSlot {
  const Setting* setting = nullptr;
  std::optional<std::string> entry = {};

  /// `task_resource.max.gpu` or `labels["team"]`.
  std::string path() const;
  bool is_whole_map() const { return !entry && setting->shape.is_string_map(); }
  /// Whether some values are tighter than others, and not merely different.
  bool is_ordered() const;
  bool is_ceiling() const;

  /// Nothing where `settings` inherit. An UNSET map gives each of its entries no value.
  std::optional<SlotValue> find_in(const flyteidl2::settings::Settings& settings) const;
  /// No value makes a setting UNSET and removes an entry. `level` is a leaf's `scope_level`.
  void put(SlotValue value, int level, flyteidl2::settings::Settings* settings) const;
  /// Whether `value` is `limit` or tighter.
  bool is_within(SlotValue value, SlotValue limit) const;
  audit::v1::LeafValue describe(SlotValue value) const;
};

/// The inverse of SettingSlot::path.
std::optional<SettingSlot> parse_slot(const std::string& path);

/// Each scalar that is not inherited and each map entry; a map without entries as a whole.
std::vector<SettingSlot> slots_in(const flyteidl2::settings::Settings& settings);

/// A value for an error message, cut if it is long.
std::string value_text(const audit::v1::LeafValue& value);

}  // namespace writ
