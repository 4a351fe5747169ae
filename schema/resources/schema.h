#pragma once

#include <memory>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "schema/json/parsed_size.h"
#include "schema/json/value.h"

namespace writ {

struct SchemaNode;
namespace cel {
struct View;
}

/// An error in a value: the rule of a schema that it breaks.
struct SchemaFault {
  std::string reason;   ///< Kubernetes' word: `FieldValueInvalid`, `FieldValueRequired` …
  std::string path;     ///< `spec.limits[2].name`, as Kubernetes writes it.
  std::string message;  ///< With the path, the value where it is short, and the rule.
};

/// An invalid schema. Its message is the path and the rule.
class BadSchema : public std::runtime_error {
 public:
  BadSchema(std::string path, const std::string& rule)
      : std::runtime_error((path.empty() ? "the schema" : path) + ": " + rule),
        path_(std::move(path)),
        rule_(rule) {}
  const std::string& path() const { return path_; }  ///< JSON Pointer into the declaration.
  const std::string& rule() const { return rule_; }

 private:
  std::string path_, rule_;
};

/// A structural schema, as in Kubernetes' CustomResourceDefinitions. Copies share it; safe from
/// many threads. Differences from Kubernetes: `additionalProperties: true` keeps everything below;
/// `format` is checked as `text_format.h` says; a rule without `oldSelf` does not run, and so does
/// not warn, for a value that a write does not change.
class Schema {
 public:
  /// Accepts every object as it is.
  Schema();
  /// Reads `openAPIV3Schema`. Throws BadSchema.
  explicit Schema(const JsonValue& declaration);

  /// As it was read; null for the schema that accepts everything.
  const JsonValue& declaration() const;
  /// The same, without keeping its parsed form in memory.
  JsonValue copy_declaration() const;
  std::string_view declaration_text() const;

  bool has_defaults() const;
  /// Prunes and defaults without validating. False when no default was missing, or they are too
  /// large: then discard `object`.
  bool fill_defaults(JsonValue& object, const ReserveMemory& reserve = {}) const;

  /// How expressions see a whole object, with all of its metadata.
  std::shared_ptr<const cel::View> view() const;

  /// Whether an object may have a value at a JSON Pointer, which goes through the elements of
  /// lists: `/spec/limits/name`.
  bool has_field(std::string_view pointer) const;

  /// Whether any rule names `oldSelf`.
  bool has_transition_rules() const;
  /// This schema with transition rules that run only for changed values. See `kTransitionRules`.
  Schema skipping_unchanged_values() const;

  /// The result of checking an object.
  struct Outcome {
    std::vector<SchemaFault> faults;   ///< All of them, up to 64 KiB of text.
    std::vector<std::string> unknown;  ///< Paths of unknown fields that were removed; as bounded.
  };
  /// Removes unknown fields, fills in defaults, and checks the rest. `apiVersion`, `kind` and
  /// `metadata` stay as they are, except for rules about the name. A null that is not allowed is
  /// replaced by the default, or removed from its object. Errors in values that are the same in
  /// `before` are not reported, because that may follow an older schema. Elements of keyed lists
  /// are compared by key, those of other lists by index. Null: there was nothing before.
  Outcome normalise(JsonValue& object, const JsonValue* before) const;
  /// The same; calls `reserve`, which may throw, with the memory for each default that it fills in.
  Outcome normalise(JsonValue& object, const JsonValue* before, const ReserveMemory& reserve) const;

 private:
  std::shared_ptr<const SchemaNode> root_;  // null when all is accepted
  bool skips_unchanged_ = false;
};

}  // namespace writ
