#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

namespace writ {

/// A place in an object. Lives on the stack, so that a step costs nothing; the text is made only
/// when it is needed.
struct FieldPath {
  const FieldPath* parent = nullptr;  ///< Null at the root.
  std::string_view name;              ///< Of a member; unused for an element.
  std::optional<std::size_t> index;   ///< Of an element.

  FieldPath member(std::string_view of) const { return {this, of, std::nullopt}; }
  FieldPath element(std::size_t of) const { return {this, {}, of}; }

  /// `spec.limits[2].name`, as Kubernetes writes it; `spec.labels[a.b]` where a name has characters
  /// other than letters, digits, `-` and `_`. "" for the root. Long names are cut.
  std::string text() const;
};

/// The first step of a JSON Pointer that is not empty, unescaped. The rest stays in `pointer`.
std::string take_pointer_step(std::string_view* pointer);

}  // namespace writ
