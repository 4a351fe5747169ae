#include "service/resources/kind.h"

#include "events/log/erasure.h"
#include "projections/replay/index_build.h"
#include "projections/resources/history.h"
#include "projections/resources/table.h"
#include "schema/resources/object_diff.h"

namespace writ {
namespace {

using ResourceBody = std::shared_ptr<ResourceCommand>;

/// Throws TooSlowUnderLock after a while: rules may make thousands of round trips.
class TimedReader final : public Reader {
 public:
  explicit TimedReader(Reader& reader) : reader_(reader) {}

  Latest latest(const StreamName& stream) override { return in_time().latest(stream); }
  LookupRows query(const std::string& sql, const std::vector<std::string>& args) override {
    return in_time().query(sql, args);
  }
  void stage(std::vector<NewEvent> events) override { reader_.stage(std::move(events)); }

 private:
  using Clock = std::chrono::steady_clock;
  static constexpr std::chrono::milliseconds kTimeout{300};

  Reader& in_time() const {
    if (Clock::now() > deadline_) throw TooSlowUnderLock();
    return reader_;
  }

  Reader& reader_;
  const Clock::time_point deadline_ = Clock::now() + kTimeout;
};

std::vector<StreamName> load(const ResourceCommand& command) {
  std::vector<StreamName> streams;
  for (const auto& [stream, position] : command.prepared.reads.streams) streams.push_back({stream});
  return streams;
}

Decision decide(ResourceCommand& command, Reader& reader) {
  if (!command.prepared.reads.are_true(reader)) {
    if (!command.insist) return Rejected{ResourcesMoved()};
    try {
      TimedReader timed(reader);
      command.prepared = prepare(*command.write, *command.definitions, timed, command.batching);
      const auto& refusal = command.prepared.refusal;
      if (refusal && refusal->status == 413 && command.batching.shrink())
        return Rejected{ResourcesMoved()};  // it may fit in smaller batches
    } catch (const TooSlowUnderLock& slow) {
      return Rejected{slow};
    } catch (const NextEvictionPage&) {  // a long search must not hold the log
      return Rejected{ResourcesMoved()};
    }
  }
  for (const ResourceOperation& operation : command.write->operations)
    if (operation.copied_from.value > 0 && is_erased(operation.copied_from, reader))
      return Rejected{
          ResourceError(410, "Gone", "Erased", "the version to revert to was just erased")};
  if (command.prepared.refusal) return Rejected{*command.prepared.refusal};
  if (command.dry_run) return Rejected{WouldBeWritten()};
  return command.prepared.events;
}

Decision decide(const DefinitionCommand& command, Reader& reader) {
  const StreamName stream{definition_stream(command.type)};
  const Latest latest = reader.latest(stream);
  if ((latest ? latest->position : Position{0}) != command.before)
    return Rejected{ResourcesMoved()};
  NewEvent event{stream,
                 latest ? kDefinitionChanged : kDefinitionCreated,
                 command.declaration,
                 {},
                 std::vector<std::string>()};
  if (latest)
    event.changed_paths = changed_pointers(read_stored(latest->payload, "the definition before"),
                                           read_stored(command.declaration, "the definition"));
  if (!command.built.empty()) {
    auto entries = last_entries(reader, command.type, command.built, command.built_up_to);
    if (!entries) return Rejected{ResourcesMoved()};
    event.index_entries = *std::move(entries);
  }
  return std::vector<NewEvent>{std::move(event)};
}

}  // namespace

StreamKind resource_kind(std::vector<Definition> in_code) {
  StreamKind kind = resource_streams(std::move(in_code));
  kind.name = kResourceKind;
  kind.load = [](const std::any& body) { return load(*std::any_cast<const ResourceBody&>(body)); };
  kind.decide = [](const std::any& body, Reader& reader) {
    return decide(*std::any_cast<const ResourceBody&>(body), reader);
  };
  return kind;
}

StreamKind definition_kind() {
  StreamKind kind;
  kind.name = kDefinitionKind;
  kind.stream_prefix = kDefinitionStreamPrefix;
  kind.event_types = {kDefinitionCreated, kDefinitionChanged};
  kind.history = definition_history();
  kind.load = [](const std::any& body) {
    const auto& command = std::any_cast<const DefinitionCommand&>(body);
    return std::vector<StreamName>{{definition_stream(command.type)}};
  };
  kind.decide = [](const std::any& body, Reader& reader) {
    return decide(std::any_cast<const DefinitionCommand&>(body), reader);
  };
  return kind;
}

}  // namespace writ
