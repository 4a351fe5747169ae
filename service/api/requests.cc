#include "service/api/requests.h"

#include <algorithm>
#include <limits>
#include <stdexcept>

#include "events/sha256.h"
#include "google/rpc/error_details.pb.h"
#include "service/rpc/error.h"

namespace writ {
namespace {

/// Whether the text has more than white space.
bool says_something(std::string_view text) {
  while (!text.empty()) {
    if (text.starts_with("\u00a0")) {
      text.remove_prefix(2);
    } else if (std::string_view(" \t\r\n\v\f").find(text.front()) != std::string_view::npos) {
      text.remove_prefix(1);
    } else {
      return true;
    }
  }
  return false;
}

}  // namespace

void throw_violations(const std::vector<Violation>& violations) {
  auto detail = std::make_shared<google::rpc::BadRequest>();
  for (const Violation& violation : violations) {
    auto* field = detail->add_field_violations();
    field->set_field(violation.path);
    field->set_description(violation.message);
  }
  throw ConnectError(Code::kInvalidArgument, violations.front().message)
      .with_detail(std::move(detail));
}

void refuse(const std::vector<Violation>& violations) {
  if (!violations.empty()) throw_violations(violations);
}

ScopeKey checked_key(const RequestContext& context, const flyteidl2::settings::SettingsKey* key) {
  refuse(validate_key(key));
  ScopeKey scope = scope_key(*key);
  context.set_log_key(scope.storage_key());
  return scope;
}

ResourceSubject checked_resource(const std::string& text, bool has_key, const std::string& path) {
  if (has_key) refuse({{path, "invalid " + path + ": there is a key, too; name one of them"}});
  try {
    return ResourceSubject::parse(text);
  } catch (const std::invalid_argument& e) {
    throw_violations({{path, "invalid " + path + ": " + e.what()}});
  }
}

StreamVersion expected_version(std::uint64_t version) {
  return {static_cast<std::int64_t>(
      std::min<std::uint64_t>(version, std::numeric_limits<std::int64_t>::max()))};
}

void check_reason(const RequestContext& context) {
  if (!context.reason_required || says_something(context.reason)) return;
  throw_violations(
      {{"reason",
        "a reason is required: send it in the header Writ-Reason, in the field `reason` "
        "where the request has one, or as a new text in the annotation kubernetes.io/change-cause "
        "of a resource"}});
}

std::string command_fingerprint(std::string_view method, const ScopeKey& key,
                                StreamVersion expected, std::string_view what) {
  std::string head(method);
  for (const std::string& part : {key.storage_key(), std::to_string(expected.value)}) {
    head += '\0';
    head += part;
  }
  head += '\0';
  return std::string(bytes_of(sha256(head, what)));
}

}  // namespace writ
