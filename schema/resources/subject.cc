#include "schema/resources/subject.h"

#include <algorithm>
#include <stdexcept>

#include "schema/resources/names.h"
#include "schema/text/quote.h"

namespace writ {
namespace {

constexpr std::size_t kMaxShownSubject = 512;

bool is_type(std::string_view text) {
  return is_resource_name(text) && std::ranges::count(text, '.') >= 2;
}

}  // namespace

ResourceSubject ResourceSubject::parse(std::string_view text) {
  const std::size_t first = std::min(text.find('/'), text.size());
  const std::string_view rest = text.substr(std::min(first + 1, text.size()));
  const std::size_t second = std::min(rest.find('/'), rest.size());
  const std::string_view name = rest.substr(std::min(second + 1, rest.size()));
  ResourceSubject subject{std::string(text.substr(0, first)), std::string(rest.substr(0, second)),
                          std::string(name)};
  const bool named = second < rest.size();
  const bool good = is_type(subject.type) &&
                    (!named || is_resource_name(name) ||
                     (subject.type == "namespaces.v1.core" && is_namespace(name))) &&
                    (is_namespace(subject.name_space) || (rest.empty() && first == text.size()) ||
                     (named && subject.name_space.empty()));
  if (good) return subject;
  throw std::invalid_argument(quote_start(text, kMaxShownSubject) +
                              " names no resource: write its type, namespace and name, such as "
                              "notes.v1alpha1.personal.example/v1:project:a/n1");
}

bool is_of_subject(std::string_view text, std::string_view subject, bool below) {
  if (!text.starts_with(subject)) return false;
  if (text.size() == subject.size()) return true;
  const char next = text[subject.size()];
  return next == '/' || (below && next == ':');
}

}  // namespace writ
