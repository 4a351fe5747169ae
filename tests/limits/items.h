#pragma once

#include <optional>
#include <string>
#include <vector>

#include "tests/acceptance/support/resources.h"

namespace writ::test {

inline const std::string kItems = "/apis/test.example/v1/namespaces/v1/items";

/// A server with one type, `items.v1.test.example`, whose definition each test chooses.
struct ItemServer {
  /// Starts, or restarts. `properties` are those of `spec`, which also keeps unknown fields;
  /// `rules` is the spec of the ResourceRules. Both are the members of a YAML flow mapping.
  void start(const std::string& properties, const std::string& rules,
             const std::vector<std::string>& flags = {});
  /// Appends the newest definition again with `from` replaced, as an earlier release would have.
  void record_definition(const std::string& from, const std::string& to);

  HttpAnswer call(const std::string& method, const std::string& path, const std::string& body = "",
                  const HttpFields& headers = {}) const;
  HttpAnswer create(const std::string& name, const std::string& spec) const;
  HttpAnswer patch(const std::string& name, const std::string& body) const;
  /// The names on all pages of a list, separated by spaces.
  std::string names(const std::string& parameters) const;
  /// Runs a command of the CLI, which must succeed.
  void run(const std::vector<std::string>& command) const;
  std::string sql(const std::string& statement) const;

  TemporaryDirectory directory;
  TestDatabase database;
  std::optional<WritProcess> server;
};

/// `count` copies of `pattern` separated by commas, each with its number in place of `#`.
std::string numbered(const std::string& pattern, int count);

}  // namespace writ::test
