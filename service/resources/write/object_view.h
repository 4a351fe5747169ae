#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "events/log/stream_kind.h"
#include "schema/resources/definition.h"
#include "service/resources/definitions.h"
#include "service/resources/write/prepare.h"

namespace writ {

/// The objects that a write sees: those in the log, with the changes of earlier operations. Records
/// everything that was read.
class ObjectView final : private ResourceLookup {
 public:
  ObjectView(const ResourceWrite& write, const Definitions& definitions, WriteReader& reader,
             ResourceReads& reads)
      : instance_(write.instance),
        knows_all_types_(write.knows_all_types),
        definitions_(definitions),
        reader_(reader),
        reads_(reads) {}

  /// The log's definition decides: throws DefinitionChanged when it has a newer one.
  void check_definition(const KnownDefinition& type);

  struct Object {
    std::optional<JsonValue> value;  ///< Nothing: there is none.
    Position position;               ///< Of its last event before this write.
    std::size_t bytes_before = 0;    ///< Of its text before this write.
  };
  /// By the name of its stream. Stays where it is.
  Object& find(const std::string& stream);
  Object& find(const ResourceName& name);
  /// Loads these objects, and returns the uids of those that exist.
  std::vector<std::string> load(const std::vector<std::string>& keys);
  /// The streams of the loaded objects that an object owns and that are not being deleted.
  std::vector<std::string> owned_by(std::string_view uid) const;
  /// The streams of the objects that rules have seen in a list or a page.
  std::set<std::string> listed() const;
  /// The objects that this write has changed and not removed.
  std::vector<const JsonValue*> changed_objects() const;
  /// Whether an object existed before, in the log or earlier in this write.
  bool was_there(const std::string& stream) const;

  const Definitions& definitions() const { return definitions_; }
  /// Another server may have added types. Throws DefinitionChanged unless they were refreshed.
  void require_all_types() const;
  /// Null for an unknown or built-in kind.
  const KnownDefinition* find_type(std::string_view api_version, std::string_view kind) const;
  /// Null when it is not known.
  const KnownDefinition* type_of(const JsonValue& object) const {
    return find_type(object.text_at({"apiVersion"}), object.text_at({"kind"}));
  }

  /// Of an object that this write has changed.
  const KnownDefinition* changed_type(const std::string& stream) const {
    return changed_.at(stream);
  }
  /// Stores the new state for later operations.
  void set(const std::string& stream, const KnownDefinition* type, std::optional<JsonValue> value);

  // These run a type's rules. A rule that meets a deferred cache miss passes and counts in
  // `misses`; the preparation must then be repeated.
  std::optional<RuleRefusal> validate(const KnownDefinition& type, const ResourceChange& change);
  bool can_evict(const ResourceRetention& retention, const JsonValue& object);
  std::size_t misses() const { return misses_; }

 private:
  /// The public ResourceLookup cannot return a miss, so this stops the rule. It never leaves the
  /// class.
  struct StopRule {};
  Object& find_for_rule(const std::string& stream);

  const JsonValue* get(std::string_view api_version, std::string_view kind,
                       std::string_view name_space, std::string_view name) override;
  const JsonValue* get(std::string_view api_version, std::string_view kind,
                       std::string_view uid) override;
  std::vector<const JsonValue*> list(std::string_view api_version, std::string_view kind,
                                     std::string_view index, std::string_view value) override;
  std::vector<const JsonValue*> page(std::string_view api_version, std::string_view kind,
                                     std::string_view index, std::string_view value,
                                     std::size_t limit, bool descending,
                                     std::string_view name_space) override;
  const KnownDefinition& type_of(std::string_view api_version, std::string_view kind) const;
  std::string type_key(const KnownDefinition& type) const;
  /// The objects of a type that this write has changed.
  std::vector<const JsonValue*> changed(const KnownDefinition& type) const;
  /// The objects that a look-up in an index found and this write has not changed.
  std::vector<const JsonValue*> unchanged(const KnownDefinition& type, const FoundResources& found);
  void note_owners(const std::string& stream, const JsonValue& object);

  const std::string& instance_;
  const bool knows_all_types_;
  const Definitions& definitions_;
  WriteReader& reader_;
  ResourceReads& reads_;
  std::size_t misses_ = 0;
  std::map<std::string, Object> objects_;
  std::map<std::string, const KnownDefinition*> changed_;  // streams
  // Streams by the uids of their owners, also of those that have gone.
  std::map<std::string, std::set<std::string>, std::less<>> owned_;
  std::map<std::string, std::unique_ptr<const JsonValue>> listed_;  // by stream; each parsed once
};

}  // namespace writ
