#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "schema/json/value.h"
#include "schema/resources/type.h"
#include "tools/client/api.h"

namespace writ::client {

/// The server refused a request about resources; nothing was changed.
class ResourceRefused : public std::runtime_error {
 public:
  ResourceRefused(int status, const JsonValue& answer);

  int status;          ///< HTTP.
  std::string reason;  ///< Kubernetes' word, such as `Conflict`.
  std::string cause;   ///< Writ's name for it, such as `ResourceVersionConflict`.
  std::string path;    ///< Of the first field at fault, or of the operation; "" for none.

  /// Whether somebody else has changed the object since it was read.
  bool is_conflict() const { return cause == "ResourceVersionConflict"; }
};

/// Which objects to list or watch. Selectors have Kubernetes' syntax.
struct Selection {
  std::string name_space = {};  ///< "" for all namespaces.
  bool below = false;           ///< Include descendant namespaces.
  std::string labels = {}, fields = {};
};

struct PageOptions {
  std::size_t limit = 100;  ///< The server returns at most 1,000.
  std::string index = {}, value = {};
  bool descending = false;
  std::string consistency = {};  ///< `snapshot`, `consistent` or `live`; "" for the default.
  std::string at = {};           ///< An earlier position or time.
  std::string cursor = {};       ///< From the previous page; keep the other options the same.
};

struct Page {
  std::vector<JsonValue> items;
  std::string cursor;            ///< "" on the last page. A short page need not be the last.
  std::string resource_version;  ///< Where a watch continues the list.
};

struct WatchEvent {
  std::string type;  ///< `ADDED`, `MODIFIED`, `DELETED` or `BOOKMARK`.
  JsonValue object;
};

/// A controller's private state for one object. It is not logged.
struct ControlState {
  std::int64_t version = 0;  ///< The optimistic lock; 0 if nothing is stored.
  JsonValue data = {};
};

/// Reads and writes resources. Objects have the server's form, with apiVersion, kind and metadata.
/// A change depends on what was read: `replace` and `remove` apply only to that version, and a
/// patch only to that object, never to a newer one with the same name. Throws ResourceRefused, and
/// what Api throws. For one thread.
class Resources {
 public:
  explicit Resources(const Server& server) : Resources(std::make_unique<Api>(server)) {}
  explicit Resources(std::unique_ptr<Api> api) : api_(std::move(api)) {}
  /// Sent with each further change, for the log.
  void set_reason(const std::string& reason) { api_->set_reason(reason); }

  /// `at`: as it was at this position of the log.
  JsonValue get(const ResourceType& type, const std::string& name_space, const std::string& name,
                const std::string& at = "");
  /// All objects of a namespace, or of all namespaces with "".
  std::vector<JsonValue> list(const ResourceType& type, const std::string& name_space);
  Page page(const ResourceType& type, const Selection& selection, const PageOptions& options = {});

  /// Passes each change after `resource_version` to `take`, until that returns false or the server
  /// ends the watch. With "", existing objects come first. Throws ConnectionLost if interrupted:
  /// resume from the last event's version. On ResourceRefused with status 410, list again. `take`
  /// must use another Resources for its own calls.
  void watch(const ResourceType& type, const Selection& selection,
             const std::string& resource_version,
             const std::function<bool(const WatchEvent&)>& take);
  /// Interrupts a watch. Safe from any thread.
  void stop() { api_->stop(); }

  /// The output of the type's printer, in full or as one line.
  std::string print(const JsonValue& object, bool one_line = false);

  /// Version 0 if there is no such state or object.
  ControlState control(const JsonValue& object, const std::string& controller);
  /// Conflicts unless `state.version` is current. Returns the new state.
  ControlState set_control(const JsonValue& object, const std::string& controller,
                           const ControlState& state);
  void remove_control(const JsonValue& object, const std::string& controller);

  JsonValue create(const JsonValue& object);
  JsonValue replace(const JsonValue& object);
  /// A merge patch, or as a list a JSON patch.
  JsonValue patch(const JsonValue& object, JsonValue patch);
  JsonValue patch_status(const JsonValue& object, JsonValue patch);
  JsonValue patch_metadata(const JsonValue& object, JsonValue patch);
  void remove(const JsonValue& object);

  /// One operation of a commit: `op` is create, replace, patch, patchStatus, patchMetadata or
  /// delete.
  static JsonValue operation(const char* op, const JsonValue& object, JsonValue patch = {});
  /// Executes all operations or none. Returns the new state of each object, in their order.
  std::vector<JsonValue> commit(std::vector<JsonValue> operations);

 private:
  JsonValue send(const std::string& method, const std::string& path, const std::string& body);
  JsonValue change(JsonValue operation);

  const std::unique_ptr<Api> api_;
};

/// One condition in `status.conditions`.
struct Condition {
  std::string type;    ///< `Ready`
  std::string status;  ///< `True`, `False` or `Unknown`
  std::string reason, message;
};

/// Sets one condition of an object and leaves the others. After a conflict it tries again with the
/// new state. The transition time changes only with the status. Returns the object.
JsonValue set_condition(Resources& resources, const ResourceType& type,
                        const std::string& name_space, const std::string& name,
                        const Condition& condition);

/// Reads an object and changes it. After a conflict it tries again with the new state, at most ten
/// times, with random pauses of less than 0.2 s. `change` gets the old object and returns the new
/// one, or null to leave it. Returns the final object.
JsonValue retry_on_conflict(Resources& resources, const ResourceType& type,
                            const std::string& name_space, const std::string& name,
                            const std::function<JsonValue(JsonValue)>& change);

}  // namespace writ::client
