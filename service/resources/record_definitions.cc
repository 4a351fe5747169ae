#include "service/resources/record_definitions.h"

#include <algorithm>
#include <array>
#include <chrono>

#include "events/errors.h"
#include "projections/replay/index_build.h"
#include "projections/replay/reindex.h"
#include "projections/resources/list.h"
#include "projections/resources/table.h"
#include "schema/resources/declaration.h"
#include "schema/resources/definition_change.h"
#include "service/resources/kind.h"

namespace writ {
namespace {

constexpr char kActor[] = "operator:definitions";
constexpr std::chrono::seconds kRecordTimeout{30};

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

class Recorder {
 public:
  Recorder(Sequencer& sequencer, StateReader& events, const std::string& conninfo, bool apply,
           const std::string& reason)
      : sequencer_(sequencer),
        events_(events),
        conninfo_(conninfo),
        apply_(apply),
        reason_(reason) {}

  /// If another process records them at the same time, this reads them again.
  KnownDefinition record(Definition definition) {
    for (;;)
      if (const auto position = try_to_record(definition)) {
        reindex_if_stale(conninfo_, definition, *position);
        return {std::move(definition), *position};
      }
  }

 private:
  std::optional<Position> try_to_record(Definition& definition) {
    const Latest latest = newest(definition);
    DefinitionCommand command{definition.type.id(),
                              latest ? latest->position : Position{0},
                              json_text(definition.declaration),
                              {},
                              {}};
    if (!latest) return submit(definition, command);
    if (latest->payload == command.declaration || adopt_recorded(definition, latest->payload))
      return latest->position;
    const JsonValue older = read(definition, latest->payload);
    check_change(definition, older);
    command.built = TypeIndexes(definition);
    command.built.leave_out(index_ids(older));
    try {
      check_reindexing(conninfo_, definition, older);
      if (command.built.empty()) return submit(definition, command);
      return build_and_submit(definition, command);
    } catch (const NotIndexable& e) {
      throw StartError(definition.source + ": " + e.what());
    }
  }

  std::optional<Position> build_and_submit(const Definition& definition,
                                           DefinitionCommand& command) {
    IndexBuild build(conninfo_);
    // The previous holder of the lock may have activated the same indexes.
    const auto still = [&] { return newest(definition)->position == command.before; };
    if (!still()) return std::nullopt;
    command.built_up_to = build.build(command.type, command.built);
    for (;;) {
      if (const auto position = submit(definition, command)) return position;
      if (!still()) return std::nullopt;
      command.built_up_to = build.catch_up(command.type, command.built, command.built_up_to);
    }
  }

  std::optional<Position> submit(const Definition& definition, const DefinitionCommand& body) {
    Command command;
    command.kind = kDefinitionKind;
    command.body = body;
    command.bytes = body.declaration.size();
    command.actor = kActor;
    command.reason = (reason_.empty() ? "" : reason_ + ", ") + "declared by " + definition.source;
    const Outcome outcome = sequencer_.submit(std::move(command));
    const auto* const accepted = std::get_if<Accepted>(&outcome);
    return accepted == nullptr ? std::nullopt : std::optional(accepted->events.back().position);
  }

  Latest newest(const Definition& definition) {
    const auto deadline = std::chrono::steady_clock::now() + kRecordTimeout;
    return events_.read({definition_stream(definition.type.id())}, deadline).latest.front();
  }

  static JsonValue read(const Definition& definition, const std::string& recorded) {
    return read_stored(recorded, "the definition of " + definition.type.id());
  }

  void check_change(const Definition& definition, const JsonValue& older) const {
    const std::string where = definition.source + ": " + definition.type.id();
    if (!apply_)
      throw StartError(where +
                       " differs from the definition in the log; start with --apply-definitions to "
                       "change that");
    const std::string broken = find_broken_promises(older, definition.declaration);
    if (broken.empty()) return;
    // What no object has can go, so that nobody must keep a misspelled field. Whoever writes one at
    // this moment loses it with the next write of that object; the log still has it.
    const bool same_names = std::ranges::all_of(std::array{"kind", "namespaced"}, [&](auto name) {
      const JsonValue *const before = older.find({name}), *const now =
                                                              definition.declaration.find({name});
      return before == nullptr || now == nullptr || *before == *now;
    });
    const std::string misfit = same_names ? find_misfit(conninfo_, definition) : "";
    if (!same_names || !misfit.empty())
      throw StartError(where + " cannot be changed like this" +
                       (misfit.empty() ? "" : ", because of " + misfit) + ": " + broken);
  }

  Sequencer& sequencer_;
  StateReader& events_;
  const std::string& conninfo_;
  const bool apply_;
  const std::string& reason_;
};

/// Adds the types that only the log still knows.
void add_retired(const std::string& conninfo, std::vector<KnownDefinition>& known) {
  Connection connection(conninfo);
  for (auto& [declaration, position] : read_declarations(connection)) {
    Definition definition = read_names(declaration);
    const std::string id = definition.type.id();
    if (std::ranges::any_of(known, [&](const auto& one) { return one.type.id() == id; })) continue;
    definition.declaration = std::move(declaration);
    known.emplace_back(std::move(definition), position).retired = true;
  }
}

}  // namespace

Definitions record_definitions(Sequencer& sequencer, StateReader& events,
                               const std::string& conninfo, std::vector<Definition> definitions,
                               bool apply, const std::string& reason) {
  Recorder recorder(sequencer, events, conninfo, apply, reason);
  std::vector<KnownDefinition> known;
  for (Definition& definition : definitions)
    known.push_back(recorder.record(std::move(definition)));
  add_retired(conninfo, known);
  // Removes the rows of indexes that were replaced, perhaps by a process that was killed
  // afterwards.
  if (apply) IndexBuild(conninfo).remove_unused();
  return Definitions(std::move(known));
}

}  // namespace writ
