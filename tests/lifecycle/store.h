#pragma once

#include <memory>
#include <string>
#include <vector>

#include "tests/acceptance/support/resources.h"
#include "tests/acceptance/support/tokens.h"

namespace writ::test {

/// An object to create. See store.cc for what its spec means.
struct Item {
  std::string name;
  std::vector<std::string> owners = {};  ///< Names of Jobs.
  std::string spec = "{}";
  std::string finalizer = {};
  std::string kind = "Job";
  std::string name_space = "a";

  Json object() const;
};

/// A server with the kinds Job and Report, and the editors alice (the default caller) and bob.
class Store {
 public:
  /// `limits` is the content of the limits file; `retention` adds a member to both types'.
  explicit Store(const std::string& limits = "{}", const std::string& retention = "");
  void restart(const std::string& limits = "{}");
  /// Those of `writ serve`.
  std::vector<std::string> arguments() const;

  static std::string jobs(const std::string& name_space = "a");
  static std::string job(const std::string& name) { return jobs() + "/" + name; }

  HttpAnswer call(const std::string& method, const std::string& path, const std::string& body = "",
                  const std::string& caller = "alice", const HttpFields& headers = {});
  HttpAnswer get(const std::string& path) { return call("GET", path); }
  HttpAnswer remove(const std::string& name, const std::string& caller = "alice") {
    return call("DELETE", job(name), "", caller);
  }
  HttpAnswer finalize(const std::string& name);
  HttpAnswer commit(std::vector<Json> operations, const std::string& query = "");
  /// An operation of a commit, with the current uid and resourceVersion of a Job.
  Json operation(const std::string& op, const std::string& name);

  HttpAnswer try_create(const Item& item);
  void create(const std::vector<Item>& items);
  /// `count` objects whose names end in a number.
  void create(int count, const Item& like);

  /// The names in a list, with a star for each terminating object; or the error.
  std::string names(const std::string& path = jobs());
  /// How many stored objects meet a condition on the table `resources`.
  int count(const std::string& condition = "true") const;
  /// Waits for that number, and returns the last one seen.
  int await_count(int wanted, const std::string& condition = "true") const;
  std::string sql(const std::string& query) const;
  /// Returns once the deletion worker has done all that it can.
  void settle();
  /// What `writ verify` finds; "" for nothing.
  std::string verify() const;

  const TemporaryDirectory directory;
  const TestDatabase database;
  Tokens tokens{{"alice", "bob"}};
  std::unique_ptr<WritProcess> server;
};

/// A spec with a string of this size, after the members `more`.
std::string spec_of_size(std::size_t bytes, const std::string& more = "");
/// The same with this many index entries.
std::string spec_with_entries(int count, const std::string& more = "");
bool contains(const std::string& text, const std::string& part);

}  // namespace writ::test
