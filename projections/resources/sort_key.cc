#include "projections/resources/sort_key.h"

#include "schema/cel/time.h"

namespace writ {

std::string sort_key(const std::string& order) {
  if (!order.starts_with('1')) return order;
  const auto time = cel::parse_timestamp(std::string_view(order).substr(1));
  if (!time) return order;
  std::string key = "1" + cel::text_of(cel::Timestamp{time->seconds, 0});
  key.back() = '.';
  constexpr int kNanosPerSecond = 1'000'000'000;
  return key + std::to_string(kNanosPerSecond + time->nanos).substr(1) + "Z";
}

}  // namespace writ
