#pragma once

#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "schema/json/value.h"

namespace writ {

/// An invalid selector; the text says why.
class BadSelector : public std::runtime_error {
  using std::runtime_error::runtime_error;
};

/// Chooses objects by their labels or fields, as Kubernetes' clients write it.
class Selector {
 public:
  /// Chooses everything.
  Selector() = default;

  /// `a=b, c!=d, e in (f, g), h notin (i), j, !k, l>1, m<2`. Throws BadSelector.
  static Selector of_labels(std::string_view text);
  /// `metadata.name=n1,spec.topic!=tea`, with the fields metadata.name, metadata.namespace and
  /// `selectable`, which are JSONPaths such as `.spec.topic`. In a value, a backslash escapes `,`,
  /// `=` and itself. Throws BadSelector for other fields.
  static Selector of_fields(std::string_view text, const std::vector<std::string>& selectable);

  bool matches(const JsonValue& object) const;
  bool empty() const { return terms_.empty(); }
  /// The same string for selectors that differ only in order, repetition or spelling.
  std::string canonical() const;

 private:
  struct Term {
    std::vector<std::string> path;    ///< In the object.
    bool of_label;                    ///< Else a field that is not there is "".
    bool wanted;                      ///< Whether it must have one of the values, or none of them.
    std::vector<std::string> values;  ///< None: any.
    char order = 0;                   ///< `<` or `>`: compares with the only value, as integers.
  };
  std::vector<Term> terms_;
};

/// The text of a field, as selectors and tables show it; "" for null or a missing field.
std::string field_text(const JsonValue* value);

}  // namespace writ
