#include "schema/settings/payload_diff.h"

#include <google/protobuf/arena.h>

#include <algorithm>

#include "schema/json/protojson.h"
#include "schema/settings/leaf_diff.h"

namespace writ {
namespace {

using JsonMembers = std::vector<std::string_view>;

/// The `"name":value` pieces between an object's braces. They are validated only when parsed.
JsonMembers split_members(std::string_view object) {
  const std::string_view inner = object.substr(1, object.size() - 2);
  JsonMembers members;
  std::size_t start = 0;
  int depth = 0;
  for (std::size_t i = 0; i < inner.size(); ++i) {
    const char c = inner[i];
    if (c == '"') {
      for (++i; i < inner.size() && inner[i] != '"'; ++i)
        if (inner[i] == '\\') ++i;
    } else if (c == '{' || c == '[') {
      ++depth;
    } else if (c == '}' || c == ']') {
      --depth;
    } else if (c == ',' && depth == 0) {
      members.push_back(inner.substr(start, i - start));
      start = i + 1;
    }
  }
  if (!inner.empty()) members.push_back(inner.substr(start));
  return members;
}

/// Parses the `members` that `others` lacks. False if they are invalid or unknown.
bool parse_other_members(const JsonMembers& members, const JsonMembers& others,
                         flyteidl2::settings::Settings* out) {
  std::string object = "{";
  for (const std::string_view member : members)
    if (std::ranges::find(others, member) == others.end())
      object.append(object.size() > 1 ? "," : "").append(member);
  const JsonRead read = read_json(object.append("}"), out, JsonMode::kStored);
  return !read.error && read.unknown_fields.empty();
}

}  // namespace

std::optional<std::vector<std::string>> changed_payload_paths(std::string_view before,
                                                              std::string_view after) {
  using flyteidl2::settings::Settings;
  if (!before.starts_with('{') || !before.ends_with('}')) return std::nullopt;
  const JsonMembers from = split_members(before), to = split_members(after);
  google::protobuf::Arena arena;
  auto* const removed = google::protobuf::Arena::CreateMessage<Settings>(&arena);
  auto* const added = google::protobuf::Arena::CreateMessage<Settings>(&arena);
  if (!parse_other_members(from, to, removed) || !parse_other_members(to, from, added))
    return std::nullopt;
  return changed_paths(*removed, *added);
}

}  // namespace writ
