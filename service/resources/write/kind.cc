#include "service/resources/write/kind.h"

#include "events/log/integrity/erasure.h"
#include "projections/resources/table.h"

namespace writ {
namespace {

using ResourceBody = std::shared_ptr<ResourceCommand>;

/// Throws TooSlowUnderLock after a while: rules may make thousands of round trips.
class TimedReader final : public WriteReader {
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
      command.batching.under_lock = true;
      PrepareResult again = prepare(*command.write, *command.definitions, timed, command.batching);
      // A long search for objects to evict must not hold the log.
      if (!std::holds_alternative<PreparedWrite>(again)) return Rejected{ResourcesMoved()};
      command.prepared = std::get<PreparedWrite>(std::move(again));
      const auto& refusal = command.prepared.refusal;
      if (refusal && refusal->status == 413 && command.batching.shrink())
        return Rejected{ResourcesMoved()};  // it may fit in smaller batches
    } catch (const TooSlowUnderLock& slow) {
      return Rejected{slow};
    }
  }
  for (const ResourceOperation& operation : command.write->operations)
    if (operation.copied_from.value > 0 && is_erased(operation.copied_from, reader))
      return Rejected{
          ResourceError(410, "Gone", "Erased", "the version to revert to was just erased")};
  if (command.prepared.refusal) return Rejected{*command.prepared.refusal};
  if (command.dry_run) return std::vector<NewEvent>();
  std::vector<NewEvent> events = command.prepared.events;
  for (const DefinitionCommand& definition : command.declared) {
    auto event = decide_definition(definition, reader);
    if (!event) return Rejected{ResourcesMoved()};
    events.push_back(*std::move(event));
  }
  return events;
}

}  // namespace

StreamKind resource_kind(std::vector<Definition> in_code) {
  StreamKind kind = resource_streams(std::move(in_code));
  kind.name = kResourceKind;
  kind.load = [](const std::any& body) { return load(*std::any_cast<const ResourceBody&>(body)); };
  kind.decide = [](const std::any& body, Reader& reader) {
    return decide(*std::any_cast<const ResourceBody&>(body), reader);
  };
  kind.expects_absent = [](const std::any& body, const StreamName& stream) {
    const ResourceReads& reads = std::any_cast<const ResourceBody&>(body)->prepared.reads;
    return reads.streams.at(stream.value).value == 0;
  };
  return kind;
}

}  // namespace writ
