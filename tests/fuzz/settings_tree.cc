#include <google/protobuf/stubs/logging.h>

#include <string>
#include <vector>

#include "flyteidl2/settings/settings_service.pb.h"
#include "schema/json/protojson.h"
#include "schema/settings/leaf.h"
#include "schema/settings/merge.h"
#include "schema/settings/prune.h"
#include "schema/settings/validate.h"
#include "schema/text/utf8.h"
#include "service/rpc/codec.h"
#include "tests/fuzz/property.h"
#include "tests/fuzz/targets.h"

namespace writ::fuzz {
namespace {

namespace st = flyteidl2::settings;

constexpr Scope kScopes[] = {Scope::kInstance, Scope::kDomain, Scope::kProject};

std::string serialized(const google::protobuf::Message& message) {
  return encode_message(Codec::kProto, message);
}

st::Settings pruned(st::Settings settings) {
  st::Settings known = settings;
  known.DiscardUnknownFields();
  const std::string claimed = is_pruned(LeafList(known)) ? serialized(known) : "";
  prune(&settings);
  require(claimed.empty() || claimed == serialized(settings), "is_pruned agrees with prune");
  return settings;
}

void check_pruned(const st::Settings& settings) {
  const std::string once = serialized(settings);
  require(serialized(pruned(settings)) == once, "pruning twice changes nothing");
  for_each_leaf(settings, [](const Leaf& leaf) {
    require(leaf.state() != st::SETTING_STATE_INHERIT, "no leaf that inherits is left");
    const auto* const reflection = leaf.message->GetReflection();
    require(!reflection->HasField(*leaf.message, leaf.shape.scope_level), "no level is left");
  });
  const std::string text = write_json(settings);
  st::Settings again;
  require(!read_json(text, &again, JsonMode::kRequest).error, "what is stored can be read");
  require(serialized(again) == once, "what is stored is read as the same settings");
}

/// Alone, or below or above an empty level, settings stay the same.
void check_alone(const st::Settings& settings) {
  const st::Settings nothing;
  for (const Scope scope : kScopes) {
    const std::string alone = serialized(merge({{scope, &settings}}));
    require(serialized(merge({{Scope::kInstance, &nothing}, {scope, &settings}})) == alone,
            "an empty level above changes nothing");
    require(serialized(merge({{scope, &settings}, {Scope::kProject, &nothing}})) == alone,
            "an empty level below changes nothing");
    st::Settings merged = merge({{scope, &settings}});
    for_each_leaf(merged, [&](const Leaf& leaf) {
      const auto* const reflection = leaf.message->GetReflection();
      require(reflection->GetEnumValue(*leaf.message, leaf.shape.scope_level) ==
                  static_cast<int>(scope),
              "a leaf names the level that it comes from");
    });
    require(serialized(pruned(std::move(merged))) == serialized(settings),
            "one level alone is what it says");
  }
}

/// Levels may be merged one after the other.
void check_chain(const std::vector<st::Settings>& levels) {
  std::vector<Level> chain;
  st::Settings folded;
  for (std::size_t i = 0; i < levels.size(); ++i) {
    chain.push_back({kScopes[i], &levels[i]});
    folded = pruned(merge({{Scope::kInstance, &folded}, {Scope::kProject, &levels[i]}}));
  }
  require(serialized(pruned(merge(chain))) == serialized(folded),
          "a chain is merged level by level");
}

void check_violations(const std::vector<Violation>& violations) {
  for (const Violation& violation : violations) {
    require(!violation.message.empty(), "a violation has a message");
    require(is_utf8(violation.path) && is_utf8(violation.message), "a violation is UTF-8");
  }
}

}  // namespace

void settings_tree(std::string_view input) {
  // One log line for every malformed message would cost more than the message.
  const google::protobuf::LogSilencer silencer;
  st::GetSettingsForEditResponse message;
  if (!message.ParseFromArray(input.data(), static_cast<int>(input.size()))) return;
  check_violations(validate_key(&message.requestedkey()));
  std::vector<st::Settings> levels;
  for (const st::SettingsRecord& record : message.levels()) {
    if (levels.size() == std::size(kScopes)) break;
    check_violations(validate_settings(&record.settings()));
    levels.push_back(pruned(record.settings()));
    check_pruned(levels.back());
    check_alone(levels.back());
  }
  check_chain(levels);
}

}  // namespace writ::fuzz
