#include "events/database/conninfo.h"

#include <libpq-fe.h>

#include <memory>
#include <sstream>
#include <vector>

#include "events/errors.h"

namespace writ {
namespace {

std::string quoted_option(const std::string& value) {
  std::string out = "'";
  for (const char c : value) {
    if (c == '\'' || c == '\\') out += '\\';
    out += c;
  }
  return out + "'";
}

/// What libpq says about a text it cannot read, without the text itself, which may hold a password.
std::string without_quotation(const std::string& why) {
  for (std::size_t quote = why.find('"'); quote != std::string::npos;) {
    const bool one_character = quote + 2 < why.size() && why[quote + 2] == '"';  // "=" or "]"
    if (!one_character) return why.substr(0, quote) + "...";
    quote = why.find('"', quote + 3);
  }
  return why;
}

/// The comma-separated elements of an option; at least one.
std::vector<std::string> option_list(const ConnectionOptions& options, const char* keyword) {
  std::istringstream text((options.contains(keyword) ? options.at(keyword) : "") + ',');
  std::vector<std::string> elements;
  for (std::string element; std::getline(text, element, ',');) elements.push_back(element);
  return elements;
}

}  // namespace

std::string one_line_of_libpq(std::string text) {
  while (!text.empty() && (text.back() == '\n' || text.back() == ' ')) text.pop_back();
  for (char& c : text)
    if (c == '\n' || c == '\r' || c == '\t') c = ' ';
  return text;
}

ConnectionOptions parse_conninfo(const std::string& conninfo) {
  char* error = nullptr;
  const std::unique_ptr<PQconninfoOption, decltype(&PQconninfoFree)> parsed(
      PQconninfoParse(conninfo.c_str(), &error), &PQconninfoFree);
  if (!parsed) {
    const std::string why =
        error != nullptr ? without_quotation(one_line_of_libpq(error)) : "out of memory";
    PQfreemem(error);
    throw StartError("the database URL is malformed: " + why);
  }
  ConnectionOptions options;
  for (const PQconninfoOption* option = parsed.get(); option->keyword != nullptr; ++option)
    if (option->val != nullptr) options[option->keyword] = option->val;
  return options;
}

std::string format_conninfo(const ConnectionOptions& options) {
  std::string out;
  for (const auto& [keyword, value] : options) {
    if (!out.empty()) out += ' ';
    out += keyword + '=' + quoted_option(value);
  }
  return out;
}

bool has_several_hosts(const ConnectionOptions& options) {
  return option_list(options, "host").size() > 1 || option_list(options, "hostaddr").size() > 1;
}

void prefer_host(ConnectionOptions& options, const std::string& host, const std::string& port) {
  const auto hosts = option_list(options, options.contains("host") ? "host" : "hostaddr");
  const auto ports = option_list(options, "port");
  std::size_t first = 0;
  while (first < hosts.size() &&
         (hosts[first] != host ||
          (ports.size() == hosts.size() && !ports[first].empty() && ports[first] != port)))
    ++first;
  if (first % hosts.size() == 0) return;
  for (const char* keyword : {"host", "hostaddr", "port"}) {
    const auto list = option_list(options, keyword);
    if (list.size() != hosts.size()) continue;
    std::string& rotated = options[keyword] = list[first];
    for (std::size_t i = 1; i < list.size(); ++i) rotated += ',' + list[(first + i) % list.size()];
  }
}

}  // namespace writ
