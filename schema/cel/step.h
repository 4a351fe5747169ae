#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "schema/cel/evaluation.h"
#include "schema/cel/function.h"
#include "schema/cel/value.h"

namespace writ::cel {

/// The state of a running program.
struct Frame {
  Evaluation& evaluation;
  const Value* variables;  ///< Of the host.
  Value* locals;           ///< Of macros.
};

/// A part of a program that computes a value. Shared by threads.
class Step {
 public:
  virtual ~Step() = default;

  /// Charges for the step. An error without a place gets the step's.
  Value evaluate(Frame& frame) const {
    frame.evaluation.charge(1);
    Value value = run(frame);
    const Error* const error = value.as<Error>();
    if (error != nullptr && error->position == Error::kNowhere)
      value = Error{error->message, position};
    return value;
  }
  /// The value, when it is always the same.
  virtual const Value* constant() const { return nullptr; }

  std::uint32_t position = 0;

 private:
  virtual Value run(Frame& frame) const = 0;
};
using OwnedStep = std::unique_ptr<Step>;
using OwnedSteps = std::vector<OwnedStep>;

/// The step that runs a function on a frame.
template <typename Run>
OwnedStep make_step(Run run) {
  class Made final : public Step {
   public:
    explicit Made(Run run) : run_(std::move(run)) {}

   private:
    Value run(Frame& frame) const override { return run_(frame); }
    Run run_;
  };
  return std::make_unique<Made>(std::move(run));
}

// One function for each construct of the language.

OwnedStep constant_step(const Value& value);
OwnedStep variable_step(std::size_t index);
OwnedStep local_step(std::size_t index);

struct Selection {
  std::string name;                      ///< As the expression writes it.
  std::optional<std::string> json_name;  ///< Of a field; nothing when there can be none.
  bool optional = false;                 ///< a.?b
  bool test = false;                     ///< has(a.b)
  std::string_view missing;              ///< The error when it is not there.
};
OwnedStep select_step(OwnedStep target, Selection selection);
OwnedStep index_step(OwnedStep target, OwnedStep key, bool optional);

/// Tries the overloads in turn; `no_form` is the error when none accepts the arguments.
OwnedStep call_step(std::vector<const Function*> forms, OwnedSteps arguments,
                    std::string_view no_form);
OwnedStep look_up_step(std::string function, OwnedSteps arguments);

/// `||` when true decides, `&&` when false does.
OwnedStep logic_step(bool decisive, OwnedSteps operands);
OwnedStep choice_step(OwnedStep condition, OwnedStep yes, OwnedStep no);

/// `spread` says which elements or keys have a `?`. A map has keys and values in turn.
OwnedStep list_step(OwnedSteps elements, std::vector<bool> spread);
OwnedStep map_step(OwnedSteps parts, std::vector<bool> spread);

/// `or` and, when `unwrap`, `orValue`: `other` is evaluated only when it is needed.
OwnedStep alternative_step(OwnedStep target, OwnedStep other, bool unwrap);
/// `optMap` and, when `flat`, `optFlatMap`.
OwnedStep optional_map_step(OwnedStep target, std::size_t local, OwnedStep body, bool flat);

struct Macro {
  enum class Kind {
    kAll,
    kExists,
    kExistsOne,
    kFilter,
    kMap,
    kSortBy,
    kTransformMap,
    kTransformEntry
  };
  Kind kind;
  bool pairs;             ///< With two variables: index and element, or key and value.
  std::size_t local = 0;  ///< Where the first variable is; the second is behind it.
  OwnedStep range;
  OwnedStep condition;  ///< May be null for the last four.
  OwnedStep result;     ///< Of the last four.
};
OwnedStep macro_step(Macro macro);

}  // namespace writ::cel
