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

/// A list of `element(0)` to `element(size - 1)`.
template <typename Element>
Value generate_list(Int size, Evaluation& evaluation, const Element& element) {
  const auto count = static_cast<std::size_t>(std::max<Int>(size, 0));
  Value* const made = evaluation.make<Value>(count);
  for (std::uint32_t i = 0; i < count; ++i)
    if (made[i] = element(i); made[i].failed()) return made[i];
  return evaluation.as_list(made, count);
}

Value reverse_list(const Value* a, Evaluation& evaluation) {
  const List& list = a[0].get<List>();
  return generate_list(list.size, evaluation, [&](std::uint32_t i) {
    return element_of(list, list.size - 1 - i, evaluation);
  });
}

Value slice_list(const Value* a, Evaluation& evaluation) {
  const List& list = a[0].get<List>();
  const Int begin = a[1].get<Int>(), end = a[2].get<Int>();
  if (begin < 0 || begin > end || end > list.size)
    return Error{"`slice` needs 0 <= start <= end <= size"};
  return generate_list(end - begin, evaluation, [&](std::uint32_t i) {
    return element_of(list, static_cast<std::uint32_t>(begin) + i, evaluation);
  });
}

Value distinct_elements(const Value* a, Evaluation& evaluation) {
  const List& list = a[0].get<List>();
  Value* const made = evaluation.make<Value>(list.size);
  List seen{made};
  for (std::uint32_t i = 0; i < list.size; ++i)
    if (const Value element = element_of(list, i, evaluation); !holds(seen, element, evaluation))
      made[seen.size++] = element;
  return evaluation.as_list(made, seen.size);
}

void flatten_into(const List& list, Int depth, std::vector<Value>& out, Evaluation& evaluation) {
  evaluation.charge(list.size);
  evaluation.charge_memory(list.size * sizeof(Value));
  for (std::uint32_t i = 0; i < list.size; ++i) {
    const Value element = element_of(list, i, evaluation);
    if (depth > 0 && element.kind() == Kind::kList)
      flatten_into(element.get<List>(), depth - 1, out, evaluation);
    else
      out.push_back(element);
  }
}

Value flatten_list(const List& list, Int depth, Evaluation& evaluation) {
  if (depth < 0) return Error{"the depth of `flatten` must not be negative"};
  std::vector<Value> out;
  flatten_into(list, depth, out, evaluation);
  return evaluation.make_list(out);
}

template <bool last>
Value end_of_list(const Value* a, Evaluation& evaluation) {
  const List& list = a[0].get<List>();
  if (list.size == 0) return Optional();
  return evaluation.make_optional(element_of(list, last ? list.size - 1 : 0, evaluation));
}

Value unwrap_optionals(const Value* a, Evaluation& evaluation) {
  const List& list = a[0].get<List>();
  Value* const made = evaluation.make<Value>(list.size);
  std::size_t size = 0;
  for (std::uint32_t i = 0; i < list.size; ++i) {
    const Value element = element_of(list, i, evaluation);
    if (element.kind() != Kind::kOptional)
      return Error{"only a list of optionals can be unwrapped"};
    if (const Value* const inner = element.get<Optional>().value) made[size++] = *inner;
  }
  return evaluation.as_list(made, size);
}

constexpr std::array kListFunctions = std::to_array<Function>({
    {".indexOf", "la", index_of},
    {".lastIndexOf", "la", last_index_of},
    {".min", "l", extreme<true>},
    {".max", "l", extreme<false>},
    {".isSorted", "l", is_sorted},
    {".sum", "l", sum},
    {".reverse", "l", reverse_list},
    {".slice", "lii", slice_list},
    {".distinct", "l", distinct_elements},
    {".flatten", "l",
     [](const Value* a, Evaluation& e) { return flatten_list(a[0].get<List>(), 1, e); }},
    {".flatten", "li",
     [](const Value* a, Evaluation& e) {
       return flatten_list(a[0].get<List>(), a[1].get<Int>(), e);
     }},
    {".sort", "l",
     [](const Value* a, Evaluation& e) {
       return sorted_by(a[0].get<List>(), a[0].get<List>(), e);
     }},
    {".first", "l", end_of_list<false>},
    {".last", "l", end_of_list<true>},
    {".unwrapOpt", "l", unwrap_optionals},
    {"optional.unwrap", "l", unwrap_optionals},
    {"lists.range", "i",
     [](const Value* a, Evaluation& e) {
       return generate_list(a[0].get<Int>(), e, [](std::uint32_t i) { return Int{i}; });
     }},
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

Value sorted_by(const List& list, const List& keys, Evaluation& evaluation) {
  const std::span entries(evaluation.make<Entry>(list.size), list.size);
  for (std::uint32_t i = 0; i < list.size; ++i) {
    entries[i] = {element_of(keys, i, evaluation), element_of(list, i, evaluation)};
    const Value& key = entries[i].key;
    if (key.kind() != entries[0].key.kind() ||
        order(key, key, evaluation) != std::partial_ordering::equivalent)
      return Error{"sorting needs values of one ordered type, without NaN"};
  }
  std::ranges::stable_sort(entries, [&](const Entry& a, const Entry& b) {
    evaluation.charge(1);
    return order(a.key, b.key, evaluation) == std::partial_ordering::less;
  });
  return generate_list(list.size, evaluation, [&](std::uint32_t i) { return entries[i].value; });
}

std::span<const Function> list_functions() { return kListFunctions; }

}  // namespace writ::cel
