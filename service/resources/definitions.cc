#include "service/resources/definitions.h"

#include "schema/resources/definition/declaration.h"
#include "service/resources/built_in_types.h"

namespace writ {
namespace {

std::string key_of(std::string_view api_version, std::string_view name) {
  std::string key(api_version);
  key += ' ';
  return key += name;
}

template <typename Matches>
const KnownDefinition* find_logged_built_in(const Matches& matches) {
  for (const KnownDefinition& one : built_in_types())
    if (one.built_in != BuiltIn::kExpiring && matches(one.type)) return &one;
  return nullptr;
}

}  // namespace

KnownDefinition::KnownDefinition(Definition definition, Position at)
    : Definition(std::move(definition)), recorded(at), stored_indexes(*this) {
  declaration.object()->erase("schema");
}

KnownDefinition KnownDefinition::retire(JsonValue declaration, Position at) {
  Definition names = read_names(declaration);
  names.declaration = std::move(declaration);
  KnownDefinition known(std::move(names), at);
  known.retired = true;
  return known;
}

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
  const KnownDefinition* const own = found == by_plural_.end() ? nullptr : &all_[found->second];
  // A declared Lease stays in the log, as in earlier releases.
  if (own != nullptr && !own->retired) return own;
  for (const KnownDefinition& one : built_in_types())
    if (one.type.plural == plural && one.type.api_version() == api_version) return &one;
  return own;
}

const KnownDefinition* Definitions::find_id(std::string_view id) const {
  const auto found = by_id_.find(id);
  return found == by_id_.end()
             ? find_logged_built_in([&](const ResourceType& type) { return type.id() == id; })
             : &all_[found->second];
}

const KnownDefinition* Definitions::find_kind(std::string_view api_version,
                                              std::string_view kind) const {
  const auto found = by_kind_.find(key_of(api_version, kind));
  return found == by_kind_.end() ? find_logged_built_in([&](const ResourceType& type) {
    return type.kind == kind && type.api_version() == api_version;
  })
                                 : &all_[found->second];
}

}  // namespace writ
