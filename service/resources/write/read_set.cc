#include "service/resources/write/read_set.h"

#include <algorithm>

#include "projections/resources/lookup.h"

namespace writ {

void ResourceReads::note_type(const std::string& type, Position position) {
  Position& first = types.emplace(type, position).first->second;
  first = std::min(first, position);
}

bool ResourceReads::are_true(Reader& reader) const {
  for (const auto& [stream, position] : streams) {
    const Latest latest = reader.latest({stream});
    if ((latest ? latest->position : Position{0}) != position) return false;
  }
  for (const auto& [instance, by, found] : owned) {
    const OwnedResources now = find_owned(reader, instance, by);
    if (now.all != found.all || (now.all && now != found)) return false;
  }
  if (!foreground.uids.empty() && was_marked_since(reader, foreground.uids, foreground.as_of))
    return false;
  return std::ranges::all_of(types,
                             [&](const auto& type) {
                               return position_of_type(reader, type.first) == type.second;
                             }) &&
         find_referenced(reader, evicted.instance, evicted.referring, evicted.uids).empty();
}

}  // namespace writ
