#pragma once

#include <cstddef>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <utility>

namespace writ {

/// Places that all callers share, for calls or for streams. No caller may hold more of them than
/// are still free, so there is always one for the next caller. The last ones are for
/// administrators. Thread-safe.
class SharedPlaces {
  using Held = std::map<std::string, std::size_t, std::less<>>;  // by caller

 public:
  /// Gives its place back when it ends.
  class Place {
   public:
    Place() = default;
    ~Place() {
      if (places_ != nullptr) places_->give_back(holder_);
    }
    Place(Place&& other) noexcept
        : places_(std::exchange(other.places_, nullptr)), holder_(other.holder_) {}
    Place& operator=(Place&&) = delete;

   private:
    friend class SharedPlaces;
    Place(SharedPlaces* places, Held::iterator holder) : places_(places), holder_(holder) {}

    SharedPlaces* places_ = nullptr;
    Held::iterator holder_;
  };

  explicit SharedPlaces(std::size_t places) : places_(places) {}
  SharedPlaces(const SharedPlaces&) = delete;
  SharedPlaces& operator=(const SharedPlaces&) = delete;

  /// Nothing when the caller holds too many or all are taken.
  std::optional<Place> take(const std::string& caller, bool administrator);

  std::size_t taken() const;

 private:
  void give_back(Held::iterator holder);

  const std::size_t places_;
  mutable std::mutex mutex_;
  std::size_t taken_ = 0;
  Held held_;
};

}  // namespace writ
