#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "schema/cel/evaluation.h"
#include "schema/cel/syntax.h"
#include "schema/cel/value.h"
#include "schema/cel/view.h"

namespace writ::cel {

/// The variables and functions that expressions may use beside the language's own.
struct Environment {
  struct Variable {
    std::string name;
    /// If it is known, unknown fields are refused.
    const View* view = nullptr;
    bool optional = false;  ///< The value will be an optional.
  };
  struct LookUp {
    std::string name;  ///< `resources.get`; the part before the dot needs no variable.
    std::size_t least_arguments = 0, most_arguments = 0;
  };
  std::vector<Variable> variables;
  std::vector<LookUp> look_ups;  ///< Answered by `Evaluation::LookUp`.
};

/// An expression that is ready to be evaluated, any number of times and by several threads.
class Program {
 public:
  /// Throws BadExpression for what can never work: unknown names, functions and fields, a wrong
  /// number of arguments, and invalid literals for regular expressions, times or durations.
  Program(std::string_view expression, const Environment& environment);

  /// The value, or an `Error`. `variables` are those of the environment in their order; a missing
  /// one is an `Error`. Their data, the program and the evaluation must live as long as the value
  /// is used. Throws Exhausted, and what look-ups throw.
  Value evaluate(std::span<const Value> variables, Evaluation& evaluation) const;

  /// The variables and the functions that the expression uses; methods begin with a dot.
  const std::set<std::string, std::less<>>& variables() const;
  const std::set<std::string, std::less<>>& functions() const;

 private:
  struct Code;
  std::shared_ptr<const Code> code_;
  friend class Compiler;
};

}  // namespace writ::cel
