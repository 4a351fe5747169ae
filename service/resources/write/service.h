#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "events/database/connection_pool.h"
#include "events/log/cache/state_reader.h"
#include "events/log/write/sequencer.h"
#include "service/resources/operation.h"
#include "service/resources/registry/type_registry.h"
#include "service/resources/write/capacity.h"
#include "service/resources/write/prepare.h"
#include "service/rpc/context.h"

namespace writ {

/// How consistent the pages of a list are.
enum class ListPages {
  kSnapshot,    ///< All show the moment of the first one.
  kConsistent,  ///< Any change of the type ends the list with 410.
  kLive,        ///< Each shows what there is when it is read.
};

/// Selects the objects of a type.
struct ResourceQuery {
  ResourceType type;
  std::string name_space = "";  ///< "" for all.
  std::string index = "";       ///< "" for none; else only those with `value` there, in its order.
  std::string value = "";
  bool descending = false;  ///< Only with an index.
  bool below = false;       ///< Also those of the namespaces below.
  std::string at = "";      ///< An earlier moment: a position as text, or a time of RFC 3339.

  std::optional<std::size_t> limit = {};  ///< Of one page; nothing for the whole list.
  ListPages pages = ListPages::kSnapshot;
  std::string cursor = "";     ///< Where the page begins; "" for the first one.
  std::string chosen_by = "";  ///< Selectors in canonical form. The cursor is for these alone.
  /// As the client wrote them: earlier releases bound their cursors to that.
  std::string chosen_by_verbatim = "";
  /// `at` is from resourceVersionMatch=Exact, which Kubernetes' clients send only for the first
  /// page.
  bool is_exact = false;
};

/// Typed documents on the log. Its methods throw ResourceError for a refused request, and what the
/// sequencer and the pool throw. They check the caller's rights only for definitions. Safe to call
/// from any thread.
///
/// When another process has changed the definition of a type, this one reads it from the log with
/// the next request. It refuses writes and index queries if the definition needs functions in code.
class ResourceService {
 public:
  /// `pool` is for look-ups and lists. All must outlive this.
  ResourceService(Sequencer& sequencer, StateReader& events, ConnectionPool& pool,
                  std::string conninfo, Definitions definitions, ResourceLimits limits = {})
      : sequencer_(sequencer),
        events_(events),
        pool_(pool),
        limits_(std::make_shared<const ResourceLimits>(std::move(limits))),
        types_(events, pool, std::move(conninfo), std::move(definitions)) {}

  /// The current types. Operations may use types from any earlier result; all of them stay valid.
  std::shared_ptr<const Definitions> definitions() const { return types_.current(); }
  TypeRegistry& types() { return types_; }

  const ResourceLimits& limits() const { return *limits_; }

  /// The past of the log (see read_past), read only once unless `again`.
  std::int64_t past(bool again = false);

  /// Executes all operations, 1 to 100 of them, or none. `dry_run`: only finds out what they would
  /// do.
  std::vector<ResourceResult> write(const RequestContext& context,
                                    std::vector<ResourceOperation> operations, bool dry_run);

  struct Written {
    std::vector<ResourceResult> results;
    bool changed = false;                      ///< Now, not by the same write before.
    bool unfinished = false, refused = false;  ///< See DeletionPlan.
  };
  /// Continues the deletion of these objects. See ResourceWrite for `dependents`.
  Written finish_deletions(const RequestContext& context, std::vector<ResourceOperation> operations,
                           std::optional<OwnedResources> dependents = {});
  /// Called when a deletion needs more than one write.
  void when_deletion_is_unfinished(std::function<void()> tell);

  /// The newest state of one object.
  ResourceResult get(const RequestContext& context, const ResourceName& name);

  /// Visits objects in the order of namespace and name, or of an index. `begin` gets the position
  /// of the list's moment; `next` gets each object with its own position and returns whether the
  /// client received it. Both may throw. `begin` may be called again when the database is lost
  /// meanwhile. Erased content is refused with 410.
  ///
  /// Returns where the next page begins, "" at the end. A page may be short: it ends after 10,000
  /// names or 16 MiB.
  std::string list(const RequestContext& context, const ResourceQuery& query,
                   const std::function<void(Position)>& begin,
                   const std::function<bool(std::string_view text, Position)>& next);

  /// The state of one object at an earlier moment, as in `ResourceQuery::at`.
  ResourceResult get_at(const RequestContext& context, const ResourceName& name,
                        const std::string& at);

 private:
  /// Reads an object's stream, if one is given, with the types that are current at that moment.
  std::pair<TypeRegistry::Types, Latest> read_with_type(const RequestContext& context,
                                                        const ResourceType& type,
                                                        const std::string& stream);
  std::shared_ptr<const RecentTotals> recent_totals(const RequestContext& context);
  /// `optimistic`: the write is one create, and its name is taken to be free unless it is cached.
  PreparedWrite prepare_here(const RequestContext& context, const ResourceWrite& write,
                             const Definitions& definitions, WriteBatching& batching,
                             bool optimistic);
  Written write_all(const RequestContext& context, const std::shared_ptr<ResourceWrite>& write,
                    bool dry_run);
  Written write(const RequestContext& context, const std::shared_ptr<const ResourceWrite>& write,
                const std::shared_ptr<const Definitions>& definitions, bool dry_run);
  void tell_last(const RequestContext& context, const std::string& stream,
                 const ResourceOperation& operation, ResourceResult& result);
  std::vector<ResourceResult> read_again(const RequestContext& context, const ResourceWrite& write,
                                         Position position);

  Sequencer& sequencer_;
  StateReader& events_;
  ConnectionPool& pool_;
  const std::shared_ptr<const ResourceLimits> limits_;
  std::atomic<std::int64_t> past_ = -1;  // not read yet
  TypeRegistry types_;
  std::mutex mutex_;  // guards the rest
  std::function<void()> unfinished_ = [] {};
  std::shared_ptr<const RecentTotals> totals_;
};

}  // namespace writ
