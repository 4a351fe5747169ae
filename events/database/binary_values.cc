#include "events/database/binary_values.h"

#include <algorithm>
#include <stdexcept>

#include "events/sha256.h"

namespace writ {
namespace {

/// Most significant byte first.
template <typename Number>
std::string bytes(Number number) {
  std::string text(sizeof number, '\0');
  for (auto byte = text.rbegin(); byte != text.rend(); ++byte, number >>= 8)
    *byte = static_cast<char>(number & 0xff);
  return text;
}

std::string length(std::size_t size) { return bytes(static_cast<std::uint32_t>(size)); }

constexpr std::int64_t kEpoch = 946'684'800'000'000;  // PostgreSQL's, 2000-01-01, in microseconds

}  // namespace

std::string binary(std::int64_t number) { return bytes(static_cast<std::uint64_t>(number)); }
std::string binary(Timestamp time) { return binary(time.time_since_epoch().count() - kEpoch); }
std::string binary(bool value) { return std::string(1, static_cast<char>(value)); }

std::string binary_uuid(std::string_view text) {
  std::string digits(text);
  std::erase(digits, '-');
  return from_hex(digits);
}

void BinaryArray::add(std::string_view element) {
  elements_ += length(element.size());
  elements_ += element;
  ++count_;
}

std::string BinaryArray::take() const {
  constexpr std::size_t kNoNulls = 0, kFirstIndex = 1;
  std::string array =
      length(count_ == 0 ? 0 : 1) + length(kNoNulls) + length(static_cast<std::uint32_t>(type_));
  if (count_ > 0) array += length(count_) + length(kFirstIndex);
  return array += elements_;
}

void BinaryParams::add(std::string_view name, std::string_view value) {
  names_.push_back(name);
  values_.emplace_back(value.data(), value.size());
}

std::string BinaryParams::numbered(std::string sql) const {
  for (std::size_t at = sql.find('$'); at != std::string::npos; at = sql.find('$', at)) {
    ++at;
    const std::string name =
        sql.substr(at, sql.find_first_not_of("abcdefghijklmnopqrstuvwxyz_", at) - at);
    if (name.empty()) continue;
    const auto found = std::ranges::find(names_, std::string_view(name));
    if (found == names_.end()) throw std::logic_error("no value for the parameter $" + name);
    sql.replace(at, name.size(), std::to_string(found - names_.begin() + 1));
  }
  return sql;
}

}  // namespace writ
