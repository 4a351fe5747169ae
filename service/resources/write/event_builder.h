#pragma once

#include <map>
#include <optional>
#include <string>

#include "service/resources/write/capacity.h"
#include "service/resources/write/object_view.h"
#include "service/resources/write/prepare.h"

namespace writ {

/// Turns the changes of a write into its events, within the limits of size and index entries, and
/// shows them to later operations. The methods throw ResourceError.
class EventBuilder {
 public:
  EventBuilder(const ResourceWrite& write, const WriteBatching& batching, ObjectView& view,
               PreparedWrite& prepared, const ReserveMemory& reserve)
      : write_(write), batching_(batching), view_(view), prepared_(prepared), reserve_(reserve) {}

  /// An object that an event is about.
  struct Target {
    const KnownDefinition& type;
    const std::string& stream;
    std::optional<std::size_t> place;  ///< Of the operation that asked for it.
    std::map<std::string, std::string> detail = {};
  };

  /// Only a write that makes an object larger can exceed the limit. `is_free`: it may grow, because
  /// it is a step of a deletion, which nothing may block.
  void record(const Target& target, std::string_view type, JsonValue object, bool is_free = false);
  void record_removal(const Target& target);
  void record_evictions(const std::vector<std::string>& streams);
  /// Finishes an operation without an event. An earlier one may have changed the object.
  void leave(std::size_t place, const std::string& stream, const JsonValue& object);

  /// An object as readers see it, if that differs from the stored one. `record` gives the
  /// difference an event of its own.
  std::optional<JsonValue> defaulted(const KnownDefinition& type, const std::string& stream);

  bool has_changed(const std::string& stream) const { return sizes_.contains(stream); }
  /// What quotas count, by stream.
  std::map<std::string, ChangedSize> changed_sizes() const;

 private:
  /// The size of an object that this write has changed.
  struct Size {
    std::size_t bytes = 0;
    std::size_t free = 0;  ///< Of them, what no limit counts.
    std::int64_t status_before = 0, status = 0;

    std::size_t beside_status() const { return bytes - static_cast<std::size_t>(status); }
  };

  bool record_defaults(const Target& target);
  void add(const Target& target, std::string_view type, std::string payload,
           const JsonValue* object);
  void set_entries(const Target& target, const JsonValue* object, NewEvent& event);
  bool is_divisible() const;
  ResourceName about(const Target& target) const;
  void tell(std::size_t place, std::string text);
  std::int64_t counted_status(const JsonValue& object) const;
  Size& size_of(const std::string& stream);

  const ResourceWrite& write_;
  const WriteBatching& batching_;
  ObjectView& view_;
  PreparedWrite& prepared_;
  const ReserveMemory& reserve_;
  std::map<std::string, Size> sizes_;  // by stream
  std::size_t told_bytes_ = 0;
};

}  // namespace writ
