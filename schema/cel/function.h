#pragma once

#include <cstddef>
#include <span>
#include <string_view>
#include <vector>

#include "schema/cel/evaluation.h"
#include "schema/cel/value.h"

namespace writ::cel {

/// One form of a function. Forms share a name; the first whose types fit is called.
struct Function {
  std::string_view name;   ///< `.name` for a method, `of.name` for a qualified one, or an operator.
  std::string_view takes;  ///< The `Kind` of each argument, the receiver first; `a` for any.
  /// Gets arguments of these types, none of them an error. Charges for what it does.
  Value (*call)(const Value* arguments, Evaluation& evaluation);
};

inline constexpr std::size_t kMostArguments = 4;

/// `+` for two values of a type that supports it; an error for others.
Value add_values(const Value* pair, Evaluation& evaluation);

/// `list` in the order of `keys`, which has one for each element.
Value sorted_by(const List& list, const List& keys, Evaluation& evaluation);

// All functions, by subject. `[?]`, `has`, macros, and methods that may not evaluate their argument
// are not functions; `compile.cc` handles them.
std::span<const Function> operators();
std::span<const Function> conversions();
std::span<const Function> time_functions();
std::span<const Function> text_functions();
std::span<const Function> regex_functions();
std::span<const Function> optional_functions();
std::span<const Function> list_functions();
std::span<const Function> url_functions();
std::span<const Function> network_functions();
std::span<const Function> format_functions();
std::span<const Function> print_functions();
std::span<const Function> quantity_functions();
std::span<const Function> semver_functions();

/// All forms of a function with this number of arguments. Empty when there is none.
std::vector<const Function*> find_functions(std::string_view name, std::size_t arguments);
/// Whether a function of that name exists at all.
bool is_function(std::string_view name);
/// The names that begin with this text, for hints.
std::vector<std::string> function_names();

}  // namespace writ::cel
