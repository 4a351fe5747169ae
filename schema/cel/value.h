#pragma once

#include <re2/re2.h>

#include <compare>
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <type_traits>
#include <variant>

#include "schema/cel/view.h"
#include "schema/json/value.h"

namespace writ::cel {

class Value;

/// Why there is no value. A failed operand of `||` does not matter when another is true, so an
/// error is passed on like a value.
struct Error {
  static constexpr std::uint32_t kNowhere = UINT32_MAX;
  std::string_view message;
  std::uint32_t position = kNowhere;  ///< In the expression, in bytes.
};

struct Null {};

struct Bytes {
  std::string_view data;
  auto operator<=>(const Bytes&) const = default;
};

/// From the year 1 to 9999, in UTC.
struct Timestamp {
  std::int64_t seconds;  ///< Since 1970.
  std::int32_t nanos;    ///< From 0 to 999,999,999.
  auto operator<=>(const Timestamp&) const = default;
};

struct Duration {
  std::int64_t nanos;
  auto operator<=>(const Duration&) const = default;
};

/// Elements that an expression made, or those of a JSON array.
struct List {
  const Value* values = nullptr;
  const JsonValue* json = nullptr;  ///< The first element; null for a list that was made.
  const View* view = nullptr;       ///< Of the list.
  std::uint32_t size = 0;
  std::uint32_t levels = 1;  ///< Of lists and maps within each other, at most.
};

struct Entry;

/// Entries that an expression made, sorted by key, or the members of a JSON object.
struct Map {
  const Entry* entries = nullptr;
  const JsonValue::Object* json = nullptr;
  const View* view = nullptr;
  std::uint32_t size = 0;  ///< Of the entries.
  std::uint32_t levels = 1;
};

struct Type {
  std::string_view name;
  bool operator==(const Type&) const = default;
};

struct Optional {
  const Value* value = nullptr;  ///< Null for `optional.none()`.
  std::uint32_t levels = 0;
};

/// The type of a value. These letters are used in the signatures of functions.
enum class Kind : char {
  kError = '!',
  kNull = '0',
  kBool = 'b',
  kInt = 'i',
  kUint = 'u',
  kDouble = 'd',
  kString = 's',
  kBytes = 'B',
  kTimestamp = 't',
  kDuration = 'p',
  kList = 'l',
  kMap = 'm',
  kType = 'T',
  kOptional = 'o',
  kPattern = 'r',
  kQuantity = 'q',
  kUrl = 'U',
  kIp = 'n',
  kCidr = 'c',
  kFormat = 'f',
  kSemver = 'v',
};

/// As `type(x)` prints it.
std::string_view type_name(Kind kind);

/// A text that was parsed: a quantity, a URL, an address, a network or the name of a format.
struct Checked {
  Kind kind;
  std::string_view text;
};

template <typename T, typename Variant>
inline constexpr bool kIsOneOf = false;
template <typename T, typename... Types>
inline constexpr bool kIsOneOf<T, std::variant<Types...>> = (std::is_same_v<T, Types> || ...);

/// A value in an expression. Cheap to copy: texts, elements and entries belong to the `Evaluation`
/// that made them, to the program, or to the host.
class Value {
 public:
  using Data =
      std::variant<Null, Error, bool, std::int64_t, std::uint64_t, double, std::string_view, Bytes,
                   Timestamp, Duration, List, Map, Type, Optional, const re2::RE2*, Checked>;

  Value() = default;  ///< null
  template <typename T>
  requires kIsOneOf<T, Data> Value(T data) : data_(std::in_place_type<T>, data) {}

  Kind kind() const {
    if (const Checked* const checked = as<Checked>()) return checked->kind;
    constexpr char kLetters[] = "0!biudsBtplmTor";
    return static_cast<Kind>(kLetters[data_.index()]);
  }
  /// Null when the value is of another type.
  template <typename T>
  const T* as() const {
    return std::get_if<T>(&data_);
  }
  /// Must be of this type.
  template <typename T>
  const T& get() const {
    return std::get<T>(data_);
  }
  bool failed() const { return as<Error>() != nullptr; }
  bool is_number() const { return data_.index() >= 3 && data_.index() <= 5; }

 private:
  Data data_;
};

struct Entry {
  Value key;  ///< A bool, a number or a string.
  Value value;
};

}  // namespace writ::cel
