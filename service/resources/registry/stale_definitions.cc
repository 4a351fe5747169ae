#include "service/resources/registry/stale_definitions.h"

#include "events/log/command.h"
#include "projections/resources/type_indexes.h"
#include "schema/resources/definition/declaration.h"

namespace writ {
namespace {

constexpr char kSupersededDefinition[] = R"sql(
SELECT max(position) FROM events WHERE stream = $1
HAVING max(position) FILTER (WHERE payload IN ($2, $3)) < max(position))sql";

}  // namespace

void reject_stale_definitions(const std::string& conninfo,
                              const std::vector<Definition>& definitions) {
  if (definitions.empty()) return;
  Connection connection(conninfo);
  for (const Definition& definition : definitions) {
    if (look_up(connection, "SELECT 1 FROM events WHERE stream = $1 AND version = 2",
                {definition_stream(definition.type.id())})
            .empty())
      continue;
    JsonValue released = definition.declaration;  // as older servers recorded it
    released.object()->erase(kTransitionRules);
    const LookupRows newer = look_up(connection, kSupersededDefinition,
                                     {definition_stream(definition.type.id()),
                                      json_text(definition.declaration), json_text(released)});
    if (!newer.empty())
      throw StartError(
          definition.source + ": " + definition.type.id() +
          " differs from the definition in the log, which replaced it at position " +
          newer[0][0].value_or("") +
          "; update this server's files, or go back with --apply-definitions --revert-definitions");
  }
}

}  // namespace writ
