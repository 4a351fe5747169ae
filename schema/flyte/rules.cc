#include "schema/flyte/rules.h"

#include <re2/re2.h>

#include <algorithm>
#include <variant>

#include "schema/text/quote.h"

namespace writ {
namespace {

/// Of the level's record and exceptions.
std::vector<Violation> invalid_locations_at(const ChainLevel& level) {
  std::vector<Violation> all;
  if (level.settings != nullptr) all = invalid_locations(*level.settings);
  if (level.guard != nullptr)
    for (const guard::v1::Exception& exception : level.guard->exceptions())
      for (const Violation& violation : invalid_locations(exception.value()))
        all.push_back(violation);
  return all;
}

}  // namespace

std::optional<Quantity> ceiling_in(const Setting& setting,
                                   const flyteidl2::settings::Settings* settings) {
  if (settings == nullptr || !setting.path.starts_with("task_resource.max.") ||
      setting.state_in(*settings) != flyteidl2::settings::SETTING_STATE_VALUE)
    return std::nullopt;
  const google::protobuf::Message& leaf = *setting.find_in(*settings);
  const auto parsed = Quantity::parse(leaf.GetReflection()->GetString(leaf, setting.shape.value));
  const Quantity* const quantity = std::get_if<Quantity>(&parsed);
  return quantity != nullptr ? std::optional(*quantity) : std::nullopt;
}

std::vector<const Setting*> zero_ceilings(const flyteidl2::settings::Settings& settings) {
  std::vector<const Setting*> zeros;
  for (const Setting& setting : all_settings())
    if (ceiling_in(setting, &settings) == Quantity()) zeros.push_back(&setting);
  return zeros;
}

std::string zero_ceiling_note(const Setting& ceiling) {
  return ceiling.path + " is 0, which Flyte treats as unlimited";
}

std::vector<Violation> invalid_locations(const flyteidl2::settings::Settings& settings) {
  static const RE2 location(
      R"([A-Za-z][A-Za-z0-9+.-]*://[^/?#\x00-\x20\x7f]+(/[^\x00-\x1f\x7f]*)?)");
  std::vector<Violation> violations;
  const auto check = [&](const char* path, const flyteidl2::settings::StringSetting& leaf) {
    const std::string& value = leaf.string_value();
    if (leaf.state() == flyteidl2::settings::SETTING_STATE_VALUE && !value.empty() &&
        !RE2::FullMatch(value, location))
      violations.push_back(
          {path, "invalid " + std::string(path) + " " + quote_start(value, 200) +
                     ": Flyte needs a scheme and a bucket, as in s3://bucket/path"});
  };
  check("run.run_base_dir", settings.run().run_base_dir());
  check("storage.raw_data_path", settings.storage().raw_data_path());
  return violations;
}

bool level_locks(const ChainLevel& level, const Setting& setting) {
  return level.guard != nullptr &&
         std::ranges::any_of(level.guard->locks(), [&](const guard::v1::Lock& lock) {
           return lock_covers(lock, setting.path);
         });
}

std::vector<Violation> mirror_violations(const ChainLevel& before, ScopeChain after) {
  const ChainLevel& own = after.back();
  std::vector<Violation> violations = invalid_locations_at(own);
  for (const Violation& old : invalid_locations_at(before)) std::erase(violations, old);
  if (own.settings == nullptr) return violations;
  for (const Setting* ceiling : zero_ceilings(*own.settings)) {
    const auto locks = [&](const ChainLevel& level) { return level_locks(level, *ceiling); };
    const bool is_new = ceiling_in(*ceiling, before.settings) != Quantity();
    if (is_new ? std::ranges::any_of(after, locks) : locks(own) && !locks(before))
      violations.push_back(
          {ceiling->path, zero_ceiling_note(*ceiling) +
                              ", so the lock would not hold there; use a positive value"});
  }
  return violations;
}

}  // namespace writ
