#pragma once

#include <compare>
#include <cstddef>
#include <string>
#include <string_view>
#include <variant>

namespace writ {

/// Why a text is not a quantity.
enum class QuantityError {
  kFormat,   ///< Does not match the quantity pattern.
  kNumeric,  ///< The numeric part, or that of the canonical form, is longer than
             ///< `kMaxQuantityDigits`, or has no digit where one is due.
  kSuffix,   ///< The suffix is none that is known, or its exponent is beyond ±1000.
};

/// The message for people, in Kubernetes' own words.
std::string_view describe(QuantityError error);

/// The longest numeric part that is accepted, counting the digits before and after the dot, and the
/// longest that a canonical form has. Kubernetes has no such limit; with it, one quantity never
/// costs more than a few microseconds.
inline constexpr std::size_t kMaxQuantityDigits = 1000;

/// A Kubernetes resource quantity: an exact number of nano-units and the notation in which it was
/// written. It rounds and caps as Kubernetes' `resource.Quantity` does: parts smaller than 1n are
/// rounded away from zero, and a number with a binary suffix is capped at ±(2^63−1). Immutable.
class Quantity {
 public:
  /// The notation that the canonical form keeps.
  enum class Format {
    kDecimalSi,        ///< `n u m k M G T P E` or no suffix.
    kDecimalExponent,  ///< `e` or `E` and a number.
    kBinarySi,         ///< `Ki Mi Gi Ti Pi Ei`.
  };

  /// Zero.
  Quantity() = default;

  /// Reads a quantity. Accepts what Kubernetes accepts, including oddities without digits such as
  /// `-` or `m`, which mean zero (but not `Pi`, `Ei` or an exponent below -9). Linear in the length
  /// of `text`.
  static std::variant<Quantity, QuantityError> parse(std::string_view text);

  /// The canonical form: an integer and the largest suffix that needs no fraction, e.g. `1500m` for
  /// `1.5` and `1536Mi` for `1.5Gi`. Equal numbers in the same format have the same form, and
  /// `parse` reads it as the same number. A binary number that needs no suffix becomes decimal,
  /// e.g. `2000` for `1.953125Ki`.
  std::string canonical() const;

  Format format() const { return format_; }
  bool is_negative() const { return negative_; }
  bool is_zero() const { return nanos_.empty(); }

  /// The smaller of this and `ceiling`, in its own notation. Exact.
  const Quantity& capped(const Quantity& ceiling) const {
    return ceiling < *this ? ceiling : *this;
  }

  /// This minus another, exactly and in the same notation; zero when the other is larger. Neither
  /// is negative.
  Quantity minus(const Quantity& other) const;

  /// The exact sum, in decimal notation, which has no cap.
  Quantity plus(const Quantity& other) const;
  Quantity negated() const;
  /// The digits of the magnitude in nano-units; "" for zero.
  const std::string& nanos() const { return nanos_; }

  /// Compares the numbers exactly and ignores the format: `1` equals `1000m`.
  std::strong_ordering operator<=>(const Quantity& other) const;
  bool operator==(const Quantity& other) const {
    return negative_ == other.negative_ && nanos_ == other.nanos_;
  }

 private:
  /// The magnitude in nano-units: decimal digits without leading zeros, empty for zero.
  std::string nanos_;
  bool negative_ = false;  ///< Never set for zero.
  Format format_ = Format::kDecimalSi;
};

}  // namespace writ
