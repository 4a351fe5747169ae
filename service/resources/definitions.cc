#include "service/resources/definitions.h"

namespace writ {
namespace {

std::string key_of(std::string_view api_version, std::string_view name) {
  std::string key(api_version);
  key += ' ';
  return key += name;
}

}  // namespace

Definitions::Definitions(std::vector<KnownDefinition> all) : all_(std::move(all)) {
  for (std::size_t i = 0; i < all_.size(); ++i) {
    const ResourceType& type = all_[i].type;
    by_plural_.emplace(key_of(type.api_version(), type.plural), i);
    by_kind_.emplace(key_of(type.api_version(), type.kind), i);
    by_id_.emplace(type.id(), i);
  }
}

const KnownDefinition* Definitions::find_plural(std::string_view api_version,
                                                std::string_view plural) const {
  const auto found = by_plural_.find(key_of(api_version, plural));
  return found == by_plural_.end() ? nullptr : &all_[found->second];
}

const KnownDefinition* Definitions::find_id(std::string_view id) const {
  const auto found = by_id_.find(id);
  return found == by_id_.end() ? nullptr : &all_[found->second];
}

const KnownDefinition* Definitions::find_kind(std::string_view api_version,
                                              std::string_view kind) const {
  const auto found = by_kind_.find(key_of(api_version, kind));
  return found == by_kind_.end() ? nullptr : &all_[found->second];
}

}  // namespace writ
