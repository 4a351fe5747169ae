#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace writ::cel {

/// How an expression sees a JSON value: a schema says what JSON cannot express. The host makes a
/// tree of these from its schema and keeps it as long as programs and values that use it.
///
/// A value whose JSON type differs from its view is seen as what it is.
struct View {
  enum class Type {
    kAny,       ///< As JSON says: whole numbers are ints, objects are maps.
    kScalar,    ///< The same, and it has neither fields nor elements.
    kDouble,    ///< A number, also when it is written without a fraction.
    kBytes,     ///< A string of base64.
    kDate,      ///< A string; a timestamp, like the next one.
    kDateTime,  ///< RFC 3339.
    kDuration,  ///< A string such as `1h30m`.
    kObject,    ///< Has the fields in `members` and no others; a field that is null is not there.
    kMap,       ///< Any keys, with values as `items` says.
    kList,
  };
  /// How `==` and `+` treat a list. kSet and kMap ignore its order, and `+` adds only new elements;
  /// kMap replaces elements with the same `keys`.
  enum class ListType { kAtomic, kSet, kMap };

  Type type = Type::kAny;
  std::map<std::string, View, std::less<>> members;  ///< By the names that JSON has.
  std::unique_ptr<const View> items;                 ///< Null for any.
  ListType list_type = ListType::kAtomic;
  std::vector<std::string> keys;
};

/// How expressions write the name of a field. Names that the language cannot write or reserves are
/// escaped as in Kubernetes: `a-b` is `a__dash__b`, `namespace` is `__namespace__`.
std::string escaped_name(std::string_view name);

/// The name that a field has in JSON. Nothing when `escaped_name` never gives this text, except
/// that a reserved word also stands for itself.
std::optional<std::string> unescaped_name(std::string_view escaped);

/// Whether the language reserves this word: a field can have this name, but no variable or
/// function.
bool is_reserved(std::string_view word);

}  // namespace writ::cel
