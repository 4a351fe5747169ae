#include <algorithm>
#include <array>
#include <cstdint>

#include "schema/cel/access.h"
#include "schema/cel/function.h"

namespace writ::cel {
namespace {

using Int = std::int64_t;

bool holds(const List& list, const Value& value, Evaluation& evaluation) {
  for (std::uint32_t i = 0; i < list.size; ++i)
    if (equal(element_of(list, i, evaluation), value, evaluation)) return true;
  return false;
}

Value index_of(const Value* a, Evaluation& evaluation) {
  const List& list = a[0].get<List>();
  for (std::uint32_t i = 0; i < list.size; ++i)
    if (equal(element_of(list, i, evaluation), a[1], evaluation)) return Int{i};
  return Int{-1};
}

Value last_index_of(const Value* a, Evaluation& evaluation) {
  const List& list = a[0].get<List>();
  for (std::uint32_t i = list.size; i > 0; --i)
    if (equal(element_of(list, i - 1, evaluation), a[1], evaluation)) return Int{i - 1};
  return Int{-1};
}

/// The least or greatest element.
template <bool least>
Value extreme(const Value* a, Evaluation& evaluation) {
  const List& list = a[0].get<List>();
  if (list.size == 0) return Error{"an empty list has no least and no greatest element"};
  Value best = element_of(list, 0, evaluation);
  for (std::uint32_t i = 0; i < list.size; ++i) {
    const Value element = element_of(list, i, evaluation);
    evaluation.charge(1);
    const auto found = order(element, best, evaluation);
    if (!found) return Error{"the elements of the list have no order"};
    if (least ? *found < 0 : *found > 0) best = element;
  }
  return best;
}

Value is_sorted(const Value* a, Evaluation& evaluation) {
  const List& list = a[0].get<List>();
  for (std::uint32_t i = 1; i < list.size; ++i) {
    evaluation.charge(1);
    const auto found =
        order(element_of(list, i - 1, evaluation), element_of(list, i, evaluation), evaluation);
    if (!found) return Error{"the elements of the list have no order"};
    if (*found > 0) return false;
  }
  return true;
}

Value sum(const Value* a, Evaluation& evaluation) {
  const List& list = a[0].get<List>();
  if (list.size == 0) return Int{0};
  std::array<Value, 2> pair = {element_of(list, 0, evaluation), Value()};
  for (std::uint32_t i = 1; i < list.size; ++i) {
    evaluation.charge(2);
    pair[1] = element_of(list, i, evaluation);
    pair[0] = add_values(pair.data(), evaluation);
    if (pair[0].failed()) break;
  }
  return pair[0];
}

bool contains_all(const List& list, const List& part, Evaluation& evaluation) {
  for (std::uint32_t i = 0; i < part.size; ++i)
    if (!holds(list, element_of(part, i, evaluation), evaluation)) return false;
  return true;
}

Value intersects(const Value* a, Evaluation& evaluation) {
  const List &one = a[0].get<List>(), &other = a[1].get<List>();
  for (std::uint32_t i = 0; i < one.size; ++i)
    if (holds(other, element_of(one, i, evaluation), evaluation)) return true;
  return false;
}

constexpr std::array kListFunctions = std::to_array<Function>({
    {".indexOf", "la", index_of},
    {".lastIndexOf", "la", last_index_of},
    {".min", "l", extreme<true>},
    {".max", "l", extreme<false>},
    {".isSorted", "l", is_sorted},
    {".sum", "l", sum},
    {"sets.contains", "ll",
     [](const Value* a, Evaluation& e) -> Value {
       return contains_all(a[0].get<List>(), a[1].get<List>(), e);
     }},
    {"sets.equivalent", "ll",
     [](const Value* a, Evaluation& e) -> Value {
       return contains_all(a[0].get<List>(), a[1].get<List>(), e) &&
              contains_all(a[1].get<List>(), a[0].get<List>(), e);
     }},
    {"sets.intersects", "ll", intersects},
});

}  // namespace

std::span<const Function> list_functions() { return kListFunctions; }

}  // namespace writ::cel
