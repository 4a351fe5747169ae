#include "schema/cel/function.h"

#include <algorithm>
#include <string>

namespace writ::cel {
namespace {

/// Sorted by name; overloads of one name keep their order.
const std::vector<Function>& all_functions() {
  static const std::vector<Function> functions = [] {
    std::vector<Function> all;
    for (const auto& some :
         {operators(), conversions(), time_functions(), text_functions(), regex_functions(),
          optional_functions(), list_functions(), url_functions(), network_functions(),
          format_functions(), print_functions(), quantity_functions(), semver_functions()})
      all.insert(all.end(), some.begin(), some.end());
    std::ranges::stable_sort(all, {}, &Function::name);
    return all;
  }();
  return functions;
}

}  // namespace

std::vector<const Function*> find_functions(std::string_view name, std::size_t arguments) {
  std::vector<const Function*> found;
  const std::vector<Function>& all = all_functions();
  for (auto one = std::ranges::lower_bound(all, name, {}, &Function::name);
       one != all.end() && one->name == name; ++one)
    if (one->takes.size() == arguments) found.push_back(&*one);
  return found;
}

std::vector<std::string> function_names() {
  std::vector<std::string> names;
  for (const Function& one : all_functions())
    if (names.empty() || names.back() != one.name) names.emplace_back(one.name);
  return names;
}

bool is_function(std::string_view name) {
  return std::ranges::binary_search(all_functions(), name, {}, &Function::name);
}

}  // namespace writ::cel
