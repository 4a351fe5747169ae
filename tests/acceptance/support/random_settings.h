#pragma once

#include <cstdint>
#include <optional>
#include <random>
#include <string>
#include <utility>

#include "tests/acceptance/support/json.h"

namespace writ::test {

/// What a random history is made from; the same seed gives the same history.
class RandomSettings {
 public:
  explicit RandomSettings(std::uint64_t seed) : engine_(seed) {}

  /// A number in [0, below).
  int number(int below) { return std::uniform_int_distribution<int>(0, below - 1)(engine_); }
  bool chance(int percent) { return number(100) < percent; }
  template <typename List>
  auto pick(const List& list) {
    return *(std::begin(list) + number(static_cast<int>(std::size(list))));
  }

  /// Valid settings, with leaves in every state, values in states that ignore them, scope levels
  /// that no client should send, and empty groups.
  Json settings();
  /// One of these scopes: the instance, two domains and three projects, or a project in one of two
  /// domains.
  Json key();

 private:
  Json leaf(const std::string& path, const std::string& member);
  Json value(const std::string& path, const std::string& member);
  Json entries();
  Json accelerator();

  std::mt19937_64 engine_;
};

/// WRIT_SEED when it is set, else nothing.
std::optional<std::uint64_t> seed_from_environment();

}  // namespace writ::test
