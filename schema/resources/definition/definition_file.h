#pragma once

#include <functional>
#include <stdexcept>
#include <string>
#include <vector>

#include "schema/resources/definition.h"

namespace writ {

/// A file with declarations, in YAML or JSON. The caller reads it.
struct DefinitionFile {
  std::string name;  ///< For errors.
  std::string text;
};

/// A declaration with an error: `notes.yaml:12: /spec/scope: must be …`.
class BadDefinition : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

/// All errors and warnings, each with its place. Among them are errors in spite of which a server
/// starts: expressions with wrong types, and required fields that do not exist.
struct DefinitionFindings {
  std::vector<std::string> faults;
  std::vector<std::string> warnings;  ///< Such as about expressions whose cost has no limit.
  struct LookUp {
    std::string place, api_version, kind;
  };
  std::vector<LookUp> look_ups;  ///< The types that rules name.
};

/// Reads all files; a file may have several documents, and lists. Throws BadDefinition, also for
/// every field that is not listed here, and for a type that is declared twice.
///
/// `apiextensions.k8s.io/v1, CustomResourceDefinition` as Kubernetes has it, one definition for
/// each served version. Not used: `metadata` except the name, `status`, `storage`. Not supported:
/// conversion by a webhook where more than one version is served.
///
/// `writ.dev/v1, ResourceRules`, with the name of a CustomResourceDefinition in any of the files,
/// is for all its versions:
///
///     spec:
///       indexes: {topic: /spec/topic, team: "[self.metadata.name.split('-')[0]]"}
///       orderedIndexes: {recent: {value: /spec/subject/uid, order: /status/updatedAt}}
///       sorted: [/spec/receivers]
///       finalizers: [notes.personal.example/cleanup]
///       conditions: true
///
/// and `rules`, `retention` and `printer`, see expressions.h.
///
/// An index by a JSON Pointer has the texts, numbers and truth values that `values_at` finds there.
/// An object whose order is neither a text nor a whole number is in no list of the ordered index.
///
/// With `findings`, it throws nothing, continues after an error if it can, and adds its results
/// there. If there are errors, do not use the definitions.
///
/// Empty files and documents of other kinds, such as a Kustomization, are skipped with a warning,
/// which goes to `findings` and to `warn`. Without `findings`, it throws if all are skipped.
std::vector<Definition> read_definitions(std::vector<DefinitionFile> files,
                                         DefinitionFindings* findings = nullptr,
                                         const std::function<void(const std::string&)>& warn = {});

}  // namespace writ
