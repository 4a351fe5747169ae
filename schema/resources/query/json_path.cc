#include "schema/resources/query/json_path.h"

#include <charconv>
#include <string>

namespace writ {
namespace {

using Values = std::vector<const JsonValue*>;

/// All members with this name in all values.
Values members(const Values& values, const std::string& name) {
  Values found;
  for (const JsonValue* value : values)
    if (const JsonValue* const member = value->find({name})) found.push_back(member);
  return found;
}

/// A name up to `end`; a backslash escapes characters that would end it.
std::string take_name(std::string_view* path, std::string_view end) {
  std::string name;
  while (!path->empty() && end.find(path->front()) == std::string_view::npos) {
    if (path->front() == '\\' && path->size() > 1) path->remove_prefix(1);
    name += path->front();
    path->remove_prefix(1);
  }
  return name;
}

/// The elements for which `@.type=="Ready"` is true.
Values filtered(const Values& elements, std::string_view condition) {
  const std::size_t equals = condition.find("==");
  if (!condition.starts_with("@.") || equals == std::string_view::npos) return {};
  const std::string name(condition.substr(2, equals - 2));
  std::string_view wanted = condition.substr(equals + 2);
  if (wanted.size() >= 2 && (wanted.front() == '"' || wanted.front() == '\''))
    wanted = wanted.substr(1, wanted.size() - 2);
  Values found;
  for (const JsonValue* element : elements)
    if (element->text_at({name}) == wanted) found.push_back(element);
  return found;
}

/// The part in brackets.
Values selected(const Values& values, std::string_view what) {
  if (what.size() >= 2 && (what.front() == '\'' || what.front() == '"')) {
    std::string_view name = what.substr(1, what.size() - 2);
    return members(values, take_name(&name, ""));
  }
  Values elements;
  for (const JsonValue* value : values)
    if (value->array() != nullptr)
      for (const JsonValue& element : *value->array()) elements.push_back(&element);
  if (what == "*") return elements;
  if (what.starts_with("?(") && what.ends_with(')'))
    return filtered(elements, what.substr(2, what.size() - 3));
  std::size_t place = 0;
  const auto [end, error] = std::from_chars(what.data(), what.data() + what.size(), place);
  if (error != std::errc() || end != what.data() + what.size() || place >= elements.size())
    return {};
  return {elements[place]};
}

}  // namespace

std::vector<const JsonValue*> find_by_path(const JsonValue& object, std::string_view path) {
  Values values = {&object};
  while (!path.empty() && !values.empty()) {
    if (path.front() == '.') {
      path.remove_prefix(1);
      const std::string name = take_name(&path, ".[");
      if (!name.empty()) values = members(values, name);
    } else if (path.front() == '[') {
      const std::size_t end = path.find(']');
      if (end == std::string_view::npos) return {};
      values = selected(values, path.substr(1, end - 1));
      path.remove_prefix(end + 1);
    } else {
      return {};
    }
  }
  return values;
}

}  // namespace writ
