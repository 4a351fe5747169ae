#pragma once

#include <string>
#include <vector>

#include "tests/acceptance/support/api_client.h"
#include "tests/acceptance/support/local_postgres.h"
#include "tests/acceptance/support/writ_process.h"

namespace writ::test {

/// A directory for `--definitions`: notes with a separate status, tasks that are removed only after
/// a clean-up, and topics, which have no namespace.
class DefinitionFiles {
 public:
  DefinitionFiles();
  /// `arguments` of `writ serve` and the directory.
  std::vector<std::string> with(std::vector<std::string> arguments) const;

 private:
  TemporaryDirectory directory_;
};

inline const std::string kApi = "/apis/personal.example/v1alpha1/";
/// The path of a note, or of all of a namespace.
std::string note_path(const std::string& name_space, const std::string& name = "");
std::string task_path(const std::string& name_space, const std::string& name = "");

/// Reads and writes the resources of a service. A PATCH with a list is a JSON patch, otherwise a
/// merge patch.
class ResourceClient {
 public:
  explicit ResourceClient(std::uint16_t port) : http(port) {}

  HttpAnswer get(const std::string& path) { return http.get(path); }
  HttpAnswer call(const std::string& method, const std::string& path, const std::string& body = "",
                  const HttpFields& headers = {});
  HttpAnswer commit(const std::string& operations, const HttpFields& headers = {});

  ApiClient http;
};

/// An error as text: status, reason, and the reason and the field of its first cause.
std::string error_text(const HttpAnswer& answer);
/// The text at these names, from member to member; "" when there is none.
std::string text_at(const Json& value, const std::vector<std::string>& names);
std::string uid_of(const HttpAnswer& answer);
std::string version_of(const HttpAnswer& answer);

/// `text` with every `from` replaced.
std::string replaced(std::string text, const std::string& from, const std::string& to);

struct ResourceFixture {
  const DefinitionFiles definitions;
  const TestDatabase database;
  WritProcess writ{definitions.with(on(database))};
  ResourceClient client{writ.port()};

  /// Position of the log's last event.
  std::string head() const;
};

}  // namespace writ::test
