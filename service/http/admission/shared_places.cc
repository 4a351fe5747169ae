#include "service/http/admission/shared_places.h"

namespace writ {
namespace {

constexpr std::size_t kPartForAdministrators = 16;

}  // namespace

std::optional<SharedPlaces::Place> SharedPlaces::take(const std::string& caller,
                                                      bool administrator) {
  const std::size_t kept = administrator ? 0 : places_ / kPartForAdministrators;
  const std::lock_guard lock(mutex_);
  const auto known = held_.find(caller);
  const std::size_t own = known == held_.end() ? 0 : known->second;
  if (taken_ + kept >= places_ || own > places_ - kept - taken_) return std::nullopt;
  const auto holder = known == held_.end() ? held_.emplace(caller, 0).first : known;
  ++holder->second;
  ++taken_;
  return Place(this, holder);
}

std::size_t SharedPlaces::taken() const {
  const std::lock_guard lock(mutex_);
  return taken_;
}

void SharedPlaces::give_back(Held::iterator holder) {
  const std::lock_guard lock(mutex_);
  --taken_;
  if (--holder->second == 0) held_.erase(holder);
}

}  // namespace writ
