#include "service/resources/write/generated_names.h"

#include <algorithm>
#include "events/sha256.h"

namespace writ {
namespace {

constexpr std::size_t kGeneratedLetters = 10;  // 50 bits

/// Bytes that look random, but are the same for the same write and use.
Digest digest_of(const ResourceWrite& write, std::size_t operation, std::string_view use) {
  return sha256(write.seed + "/" + std::to_string(operation) + "/", use);
}

}  // namespace

std::string made_uid(const ResourceWrite& write, std::size_t operation) {
  // Includes the time, because the key of an erased write may be used again.
  const std::string use = "uid/" + std::to_string(write.now.time_since_epoch().count());
  std::string digits = hex(digest_of(write, operation, use)).substr(0, 32);
  digits[12] = '4';
  digits[16] = "89ab"[digits[16] % 4];
  for (const std::size_t place : {20, 16, 12, 8}) digits.insert(place, 1, '-');
  return digits;
}

std::string name_of(const ResourceWrite& write, std::size_t operation) {
  const ResourceOperation& what = write.operations[operation];
  if (!what.name.empty() || what.verb != ResourceOperation::Verb::kCreate) return what.name;
  if (const auto given = what.body.text_at({"metadata", "name"}); !given.empty())
    return std::string(given);
  std::string name(what.body.text_at({"metadata", "generateName"}));
  if (name.empty()) name = what.type->singular + "-";
  constexpr std::size_t kMaxNameBytes = 253;
  name.resize(std::min(name.size(), kMaxNameBytes - kGeneratedLetters));
  constexpr std::string_view kLetters = "bcdfghjklmnpqrstvwxz2456789bcdfg";  // no words
  const Digest digest = digest_of(write, operation, "name");
  for (std::size_t i = 0; i < kGeneratedLetters; ++i) name += kLetters[digest[i] % 32];
  return name;
}

}  // namespace writ
