#pragma once

#include <cstdint>
#include <pqxx/pqxx>
#include <string>
#include <string_view>
#include <vector>

#include "events/types.h"

namespace writ {

/// Values in PostgreSQL's binary form, which costs both sides less than text.
std::string binary(std::int64_t number);  ///< bigint
std::string binary(Timestamp time);       ///< timestamptz
std::string binary(bool value);           ///< boolean
/// A uuid. Text and bytea are their own binary form.
std::string binary_uuid(std::string_view text);

/// A one-dimensional array. All elements are of one type, which the constructor names.
class BinaryArray {
 public:
  enum class Of : std::uint32_t { kBytea = 17, kBigint = 20, kText = 25, kUuid = 2950 };

  explicit BinaryArray(Of type) : type_(type) {}
  void add(std::string_view element);  ///< In binary form.
  void add(std::int64_t number) { add(std::string_view(binary(number))); }
  std::string take() const;

 private:
  Of type_;
  std::uint32_t count_ = 0;
  std::string elements_;
};

/// The parameters of a prepared statement, all in binary form.
class BinaryParams {
 public:
  void add(std::string_view value) { add("", value); }
  /// `name` is a literal of lowercase letters and underscores.
  void add(std::string_view name, std::string_view value);
  /// Replaces each `$name` with its number. Throws std::logic_error for an unknown name.
  std::string numbered(std::string sql) const;
  auto all() const { return pqxx::prepare::make_dynamic_params(values_); }

 private:
  std::vector<std::string_view> names_;
  std::vector<pqxx::binarystring> values_;
};

}  // namespace writ
