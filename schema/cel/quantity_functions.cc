#include <array>
#include <charconv>
#include <cstdlib>
#include <string>

#include "schema/cel/function.h"
#include "schema/formats/quantity.h"

namespace writ::cel {
namespace {

Value checked_quantity(std::string_view text, Evaluation& evaluation) {
  evaluation.charge(10 + text.size());
  const auto quantity = Quantity::parse(text);
  if (const auto* const error = std::get_if<QuantityError>(&quantity))
    return Error{describe(*error)};
  return Checked{Kind::kQuantity, text};
}

/// Of a quantity or an int.
Quantity quantity_of(const Value& value, Evaluation& evaluation) {
  const auto* const number = value.as<std::int64_t>();
  const std::string text =
      number != nullptr ? std::to_string(*number) : std::string(value.get<Checked>().text);
  evaluation.charge(10 + text.size());
  return std::get<Quantity>(Quantity::parse(text));
}

std::int64_t compare_quantities(const Value* a, Evaluation& evaluation) {
  const auto found = quantity_of(a[0], evaluation) <=> quantity_of(a[1], evaluation);
  return found > 0 ? 1 : found < 0 ? -1 : 0;
}

Value quantity_sign(const Value* a, Evaluation& evaluation) {
  const Quantity quantity = quantity_of(a[0], evaluation);
  return std::int64_t{quantity.is_negative() ? -1 : quantity.is_zero() ? 0 : 1};
}

template <bool subtract>
Value quantity_sum(const Value* a, Evaluation& evaluation) {
  const Quantity one = quantity_of(a[0], evaluation), other = quantity_of(a[1], evaluation);
  evaluation.charge_bytes(one.nanos().size() + other.nanos().size());
  return checked_quantity(
      evaluation.make_text(one.plus(subtract ? other.negated() : other).canonical()), evaluation);
}

constexpr std::string_view kNoNanos = "000000000";

/// With a sign and at least ten digits.
std::string signed_nanos(const Value& value, Evaluation& evaluation) {
  const Quantity quantity = quantity_of(value, evaluation);
  evaluation.charge_bytes(quantity.nanos().size());
  return std::string(quantity.is_negative() ? "-0" : "0").append(kNoNanos).append(quantity.nanos());
}

Value quantity_as_integer(const Value* a, Evaluation& evaluation) {
  const std::string nanos = signed_nanos(a[0], evaluation);
  std::int64_t number = 0;
  if (!nanos.ends_with(kNoNanos) ||
      std::from_chars(nanos.data(), nanos.data() + nanos.size() - kNoNanos.size(), number).ec !=
          std::errc())
    return Error{"the quantity is not a 64-bit integer; check with isInteger()"};
  return number;
}

constexpr std::array kQuantityFunctions = std::to_array<Function>({
    {"quantity", "s",
     [](const Value* a, Evaluation& e) {
       return checked_quantity(a[0].get<std::string_view>(), e);
     }},
    {"isQuantity", "s",
     [](const Value* a, Evaluation& e) -> Value {
       return !checked_quantity(a[0].get<std::string_view>(), e).failed();
     }},
    {"sign", "q", quantity_sign},
    {".sign", "q", quantity_sign},
    {".isGreaterThan", "qq",
     [](const Value* a, Evaluation& e) -> Value { return compare_quantities(a, e) > 0; }},
    {".isLessThan", "qq",
     [](const Value* a, Evaluation& e) -> Value { return compare_quantities(a, e) < 0; }},
    {".compareTo", "qq",
     [](const Value* a, Evaluation& e) -> Value { return compare_quantities(a, e); }},
    {".add", "qq", quantity_sum<false>},
    {".add", "qi", quantity_sum<false>},
    {".sub", "qq", quantity_sum<true>},
    {".sub", "qi", quantity_sum<true>},
    {".asInteger", "q", quantity_as_integer},
    {".isInteger", "q",
     [](const Value* a, Evaluation& e) -> Value { return !quantity_as_integer(a, e).failed(); }},
    {".asApproximateFloat", "q",
     [](const Value* a, Evaluation& e)
         -> Value { return std::strtod((signed_nanos(a[0], e) + "e-9").c_str(), nullptr); }},
});

}  // namespace

std::span<const Function> quantity_functions() { return kQuantityFunctions; }

}  // namespace writ::cel
