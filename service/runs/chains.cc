#include "service/runs/chains.h"

#include <unordered_set>

namespace writ {
const Position* ChainOrigins::known(const SettingSource& source) const {
  const Positions& positions = by_scope_[static_cast<std::size_t>(source.scope_level)];
  const auto place = positions.find(source.setting);
  return place == positions.end() ? nullptr : &place->second;
}

std::vector<Position> ChainOrigins::find(const std::vector<SettingSource>& sources,
                                         const LookUp& look_up) {
  std::vector<Position> found(sources.size());
  std::vector<std::size_t> places;
  const auto take_known = [&] {
    places.clear();
    for (std::size_t i = 0; i < sources.size(); ++i) {
      if (const Position* const position = known(sources[i]))
        found[i] = *position;
      else
        places.push_back(i);
    }
  };
  {
    const std::scoped_lock lock(mutex_);
    take_known();
  }
  if (places.empty()) return found;
  std::vector<SettingSource> missing;
  std::array<std::unordered_set<std::string_view>, 3> asked;
  for (const std::size_t place : places)
    if (asked[static_cast<std::size_t>(sources[place].scope_level)]
            .insert(sources[place].setting)
            .second)
      missing.push_back(sources[place]);
  const std::vector<Position> positions = look_up(missing);
  const std::scoped_lock lock(mutex_);
  for (std::size_t i = 0; i < missing.size(); ++i)
    by_scope_[static_cast<std::size_t>(missing[i].scope_level)].emplace(missing[i].setting,
                                                                        positions[i]);
  take_known();
  return found;
}

std::shared_ptr<ReadyChain> ReadyChains::find(const std::shared_ptr<const ResolvedChain>& chain) {
  {
    const std::scoped_lock lock(mutex_);
    if (const auto* kept = kept_.find(chain)) return *kept;
  }
  auto made = std::make_shared<ReadyChain>(levels_of(chain->scopes), chain->resolution);
  // The key keeps the chain alive. A copy of its resolution and the origins take as much again.
  const std::scoped_lock lock(mutex_);
  kept_.keep(chain, made, 2 * chain->bytes);
  return made;
}

void ReadyChains::forget() {
  const std::scoped_lock lock(mutex_);
  kept_.clear();
}

}  // namespace writ
