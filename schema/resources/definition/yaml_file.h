#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "schema/documents/document.h"
#include "schema/json/value.h"

namespace writ {

/// The `openAPIV3Schema` of a type; null if the type is unknown.
using SchemaLookup =
    std::function<const JsonValue*(std::string_view api_version, std::string_view kind)>;

/// The documents of a YAML or JSON file as JSON values. Plain scalars are read as kubectl reads
/// them, except that they stay as typed where a definition or an object's schema needs a string.
class YamlFile {
 public:
  struct Warning {
    int line;
    std::string message;
  };

  /// Both throw BadDocument.
  explicit YamlFile(std::string_view text) : YamlFile(read_documents(text)) {}
  explicit YamlFile(std::vector<DocumentNode::Ptr> documents, const SchemaLookup& schemas = {});

  const std::vector<JsonValue>& documents() const { return documents_; }

  /// The first 100 scalars that need quotes to be strings for kubectl.
  const std::vector<Warning>& warnings() const { return warnings_; }

  /// The line, from 1 on, of the value at a JSON Pointer; if it is missing, of the nearest value
  /// around it.
  int find_line(std::size_t document, std::string_view pointer) const;

 private:
  std::vector<DocumentNode::Ptr> nodes_;
  std::vector<JsonValue> documents_;
  std::vector<Warning> warnings_;
};

}  // namespace writ
