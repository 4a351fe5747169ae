#include "service/resources/lifecycle/deletion_pass.h"

#include <algorithm>
#include <map>
#include <span>
#include <tuple>

#include "projections/resources/dependents.h"
#include "schema/resources/subject.h"

namespace writ {
namespace {

constexpr std::chrono::seconds kDeletionStepTimeout{30};

class DeletionPass {
 public:
  DeletionPass(ResourceService& service, ConnectionPool& pool,
               const std::function<bool()>& is_stopping,
               const std::function<void(const std::string&)>& fail)
      : service_(service), pool_(pool), is_stopping_(is_stopping), fail_(fail) {}

  bool run() {
    while (std::exchange(advanced_, false)) {
      previous_ = std::exchange(walks_, {});
      for (std::string after; !is_stopping_();) {
        const auto page = pool_.read(deadline(), [&](Connection& connection) {
          return find_unfinished(connection, after, kMostOperations);
        });
        process(page);
        if (page.size() < kMostOperations) break;
        after = page.back().key;
      }
    }
    return changed_;
  }

 private:
  /// A walk over the dependents of one owner. A terminating owner gets no new ones, so one walk
  /// meets them all, however many of them stay.
  struct Walk {
    enum class State : std::uint8_t { kNew, kPaging, kDone } state = State::kNew;
    Dependent after;
    std::size_t page_size = kMaxDependentsPerWrite;
    std::size_t pages = 0;
    bool refused = false;
  };

  static std::chrono::steady_clock::time_point deadline() {
    return std::chrono::steady_clock::now() + kDeletionStepTimeout;
  }
  static std::string instance_of(const UnfinishedDeletion& deletion) {
    return deletion.key.substr(0, deletion.key.find('/'));
  }
  static ResourceSubject subject_of(const UnfinishedDeletion& deletion) {
    return ResourceSubject::parse(deletion.key.substr(deletion.key.find('/') + 1));
  }

  void process(const std::vector<UnfinishedDeletion>& page) {
    if (!page.empty()) definitions_ = service_.types().refresh(deadline());
    using Request = std::tuple<std::string, std::string, std::string, std::string>;
    std::map<Request, std::vector<UnfinishedDeletion>> leaves;
    for (const UnfinishedDeletion& deletion : page) {
      const KnownDefinition* const type = definitions_->find_id(subject_of(deletion).type);
      if (type == nullptr) continue;
      if (!deletion.has_dependents) {
        const DeletionRequester& by = deletion.requesters.front();
        leaves[{instance_of(deletion), by.actor, by.reason, by.request_id}].push_back(deletion);
        continue;
      }
      // A retired type has no rules. What they kept must not go just because the type is retired.
      for (const DeletionRequester& by : deletion.requesters)
        if (!type->retired || by.type_retired) take_turn(deletion, by);
    }
    for (const auto& [request, deletions] : leaves) finish(deletions);
  }

  /// Finishes objects without dependents in one write, or in halves if that fails.
  void finish(std::span<const UnfinishedDeletion> leaves) {
    if (write(leaves, leaves.front().requesters.front(), {}) || leaves.size() == 1) return;
    finish(leaves.first(leaves.size() / 2));
    finish(leaves.subspan(leaves.size() / 2));
  }

  void take_turn(const UnfinishedDeletion& owner, const DeletionRequester& by) {
    Walk& walk = walks_[by.position] = previous_[by.position];
    if (walk.state == Walk::State::kDone) return;
    advanced_ = true;
    if (walk.state == Walk::State::kPaging) return next_page(owner, by, walk);
    // Unlike a page, this also reaches indirect dependents, which makes deep chains quick.
    const auto written = write({&owner, 1}, by, {});
    walk.state = written && !written->unfinished ? Walk::State::kDone : Walk::State::kPaging;
  }

  void next_page(const UnfinishedDeletion& owner, const DeletionRequester& by, Walk& walk) {
    const auto page = pool_.read(deadline(), [&](Connection& connection) {
      return find_dependents(connection, instance_of(owner), owner.uid, walk.after, walk.page_size);
    });
    if (page.empty()) {
      walk.state = Walk::State::kDone;
      if (!walk.refused) write({&owner, 1}, by, OwnedResources{{}, true});
      return;
    }
    OwnedResources dependents{{}, false};
    for (const Dependent& dependent : page) dependents.keys.push_back(dependent.key);
    const auto written = write({&owner, 1}, by, dependents);
    if (!written && page.size() > 1) {  // too much to read or to index in one write
      walk.page_size = page.size() / 2;
      return;
    }
    // Seldom, since a page that turns out too large is prepared in vain.
    if (++walk.pages % 8 == 0)
      walk.page_size = std::min(2 * walk.page_size, kMaxDependentsPerWrite);
    if (written && !walk.refused && !written->results.front().warning.empty())
      fail_(owner.key + ", requested by " + by.actor + ": " + written->results.front().warning);
    walk.refused |= !written || written->refused;
    walk.after = page.back();
  }

  /// Nothing when it fails.
  std::optional<ResourceService::Written> write(std::span<const UnfinishedDeletion> deletions,
                                                const DeletionRequester& by,
                                                const std::optional<OwnedResources>& dependents) {
    if (is_stopping_()) return std::nullopt;
    RequestContext context;
    context.caller.name = by.actor;
    context.caller.instance = instance_of(deletions.front());
    context.reason = by.reason;
    context.request_id = by.request_id;
    context.deadline = deadline();
    std::vector<ResourceOperation> operations;
    for (const UnfinishedDeletion& deletion : deletions) {
      const ResourceSubject subject = subject_of(deletion);
      operations.push_back({ResourceOperation::Verb::kDelete, ResourceOperation::Part::kWhole,
                            definitions_->find_id(subject.type), subject.name_space, subject.name,
                            deletion.uid, "", JsonValue()});
    }
    try {
      auto written = service_.finish_deletions(context, std::move(operations), dependents);
      if (written.changed) changed_ = advanced_ = true;
      return written;
    } catch (const ResourceError& e) {
      const bool is_gone = e.status == 404 || e.status == 409;
      const bool will_split = deletions.size() > 1 || (dependents && dependents->keys.size() > 1);
      if (!is_gone && !will_split) fail_(deletions.front().key + ": " + e.what());
    } catch (const std::exception& e) {
      fail_(e.what());
    }
    return std::nullopt;
  }

  ResourceService& service_;
  ConnectionPool& pool_;
  const std::function<bool()>& is_stopping_;
  const std::function<void(const std::string&)>& fail_;
  std::shared_ptr<const Definitions> definitions_;
  std::map<Position, Walk> walks_, previous_;  // of this round and the last, by requester's event
  bool changed_ = false;                       // in this pass
  bool advanced_ = true;                       // in this round
};

}  // namespace

bool run_deletion_pass(ResourceService& service, ConnectionPool& pool,
                       const std::function<bool()>& is_stopping,
                       const std::function<void(const std::string&)>& fail) {
  return DeletionPass(service, pool, is_stopping, fail).run();
}

}  // namespace writ
