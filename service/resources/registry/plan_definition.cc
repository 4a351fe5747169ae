#include "service/resources/registry/plan_definition.h"

#include <algorithm>
#include <array>

#include "events/errors.h"
#include "projections/replay/reindex.h"
#include "projections/resources/list.h"
#include "projections/resources/table.h"
#include "schema/resources/definition/declaration.h"
#include "schema/resources/definition/definition_change.h"

namespace writ {
namespace {

/// Whether `now` still has all that `before` had.
bool holds(const JsonValue& now, const JsonValue& before) {
  if (now.object() != nullptr && before.object() != nullptr)
    return std::ranges::all_of(*before.object(), [&](const auto& member) {
      const JsonValue* const found = now.find({member.first});
      return found != nullptr && holds(*found, member.second);
    });
  if (now.array() != nullptr && before.array() != nullptr)
    return std::ranges::equal(*now.array(), *before.array(), holds);
  return now == before;
}

/// An object that the next write would refuse or cut, by a new definition; "" for none.
std::string find_misfit(const std::string& conninfo, const Definition& definition) {
  Connection connection(conninfo);
  const std::string key =
      find_object(connection, definition.type.id(), [&](const std::string& text) {
        const JsonValue before = read_stored(text, "a resource");
        JsonValue now = before;
        return !definition.schema.normalise(now, nullptr).faults.empty() || !holds(now, before);
      });
  return key.substr(key.find('/') + 1);
}

/// Makes `definition` the recorded one if they differ only in `kTransitionRules`.
bool adopt_recorded(Definition& definition, const std::string& recorded) {
  JsonValue unmarked = definition.declaration;
  unmarked.object()->erase(kTransitionRules);
  if (json_text(unmarked) != recorded) return false;
  definition.declaration = std::move(unmarked);
  definition.schema = definition.schema.skipping_unchanged_values();
  return true;
}

void check_stored_objects(const std::string& conninfo, const Definition& definition,
                          const JsonValue& older) {
  const std::string where = definition.source + ": " + definition.type.id();
  const std::string broken = find_broken_promises(older, definition.declaration);
  if (broken.empty()) return;
  // What no object has can go, so that nobody must keep a misspelled field. Whoever writes one at
  // this moment loses it with the next write of that object; the log still has it.
  const bool same_names = std::ranges::all_of(std::array{"kind", "namespaced"}, [&](auto name) {
    const JsonValue *const before = older.find({name}), *const now =
                                                            definition.declaration.find({name});
    return before == nullptr || now == nullptr || *before == *now;
  });
  const std::string misfit = same_names ? find_misfit(conninfo, definition) : "";
  if (!same_names || !misfit.empty())
    throw StartError(where + " cannot be changed like this" +
                     (misfit.empty() ? "" : ", because of " + misfit) + ": " + broken);
}

}  // namespace

std::optional<DefinitionCommand> plan_definition(
    const std::string& conninfo, Definition& definition, const Latest& latest,
    const std::function<void(const JsonValue&)>& on_change) {
  DefinitionCommand command{definition.type.id(),
                            latest ? latest->position : Position{0},
                            json_text(definition.declaration),
                            {},
                            {}};
  if (!latest) return command;
  if (latest->payload == command.declaration || adopt_recorded(definition, latest->payload))
    return std::nullopt;
  const JsonValue older = read_stored(latest->payload, "the definition of " + command.type);
  on_change(older);
  check_stored_objects(conninfo, definition, older);
  command.built = TypeIndexes(definition);
  command.built.leave_out(index_ids(older));
  check_reindexing(conninfo, definition, older);
  return command;
}

}  // namespace writ
