#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "schema/json/value.h"
#include "schema/resources/definition/yaml_file.h"

namespace writ {

struct DefinitionFindings;

/// The place of a document, or of an element of a list in it.
struct DeclarationSource {
  const std::string* name;  ///< Of the file.
  const YamlFile* file;
  std::size_t document;
  std::string pointer;           ///< To the element; "" for the document.
  DefinitionFindings* findings;  ///< Null when the first fault ends the reading.

  /// `notes.yaml:12`, for the value at a pointer below.
  std::string line_of(const std::string& below) const;
  /// Throws BadDefinition.
  [[noreturn]] void refuse(const std::string& below, const std::string& rule) const;
  /// The same for an error after which the reading can continue: it does when all errors are
  /// wanted.
  void report(const std::string& below, const std::string& rule) const;
  void warn(const std::string& below, const std::string& text) const;
};

/// An object of a declaration, read member by member. Refuses wrong types and, at the end, members
/// that nobody asked for.
class DeclaredObject {
 public:
  /// `pointer` is that of the value below `source`.
  DeclaredObject(const DeclarationSource& source, std::string pointer, const JsonValue& value);

  /// Null when it is not there, or null.
  const JsonValue* find(std::string_view name);
  std::string text(std::string_view name, bool required = true);
  bool flag(std::string_view name, std::optional<bool> otherwise = std::nullopt);
  std::vector<std::string> texts(std::string_view name);
  DeclaredObject object(std::string_view name);  ///< Empty when it is not there.
  std::vector<DeclaredObject> objects(std::string_view name);

  void skip(std::string_view name) { read_.insert(std::string(name)); }
  /// Reports the members that were not read.
  void finish() const;

  const JsonValue::Object& members() const { return *members_; }
  std::string pointer_to(std::string_view name) const { return pointer_ + pointer_step(name); }
  [[noreturn]] void refuse(std::string_view name, const std::string& rule) const {
    source_->refuse(pointer_to(name), rule);
  }
  void report(std::string_view name, const std::string& rule) const {
    source_->report(pointer_to(name), rule);
  }
  const DeclarationSource& source() const { return *source_; }

 private:
  const DeclarationSource* source_;
  std::string pointer_;
  const JsonValue::Object* members_;
  std::set<std::string, std::less<>> read_;
};

}  // namespace writ
