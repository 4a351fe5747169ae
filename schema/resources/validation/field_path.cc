#include "schema/resources/validation/field_path.h"

#include <algorithm>
#include <vector>

namespace writ {
namespace {

constexpr std::size_t kMaxShownName = 100;  // bytes of a name

bool is_plain(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' ||
         c == '_';
}

std::string shown_name(std::string_view name) {
  if (name.size() <= kMaxShownName) return std::string(name);
  std::size_t end = kMaxShownName;
  while (end > 0 && (name[end] & 0xC0) == 0x80) --end;  // not within a character
  return std::string(name.substr(0, end)) + "...";
}

}  // namespace

std::string FieldPath::text() const {
  std::vector<const FieldPath*> steps;
  for (const FieldPath* step = this; step->parent != nullptr; step = step->parent)
    steps.push_back(step);
  std::string out;
  for (auto at = steps.rbegin(); at != steps.rend(); ++at) {
    const FieldPath& step = **at;
    if (step.index) {
      out += '[' + std::to_string(*step.index) + ']';
    } else if (!step.name.empty() && std::ranges::all_of(step.name, is_plain)) {
      if (!out.empty()) out += '.';
      out += shown_name(step.name);
    } else {
      out += '[' + shown_name(step.name) + ']';
    }
  }
  return out;
}

std::string take_pointer_step(std::string_view* pointer) {
  pointer->remove_prefix(1);
  const std::size_t end = std::min(pointer->find('/'), pointer->size());
  std::string step;
  for (std::size_t i = 0; i < end; ++i) {
    const char c = (*pointer)[i];
    if (c == '~' && i + 1 < end)
      step += (*pointer)[++i] == '1' ? '/' : '~';
    else
      step += c;
  }
  pointer->remove_prefix(end);
  return step;
}

}  // namespace writ
