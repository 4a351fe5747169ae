#include "service/settings/scope_list.h"

#include <algorithm>
#include <map>
#include <stdexcept>

#include "events/log/read/history.h"
#include "projections/settings/history.h"
#include "projections/settings/scope_list.h"
#include "projections/settings/table.h"
#include "schema/json/protojson.h"
#include "schema/settings/setting.h"
#include "schema/text/quote.h"
#include "service/api/requests.h"
#include "service/rpc/error.h"
#include "service/settings/write_decision.h"

namespace writ {
namespace {

using settings::v1::ListedScope;
using settings::v1::ListScopesRequest;
using settings::v1::ListScopesResponse;

constexpr std::size_t kDefaultPage = 200;
constexpr std::size_t kLargestPage = 1000;
constexpr std::size_t kFullPage = 1 << 20;  // in bytes
constexpr std::size_t kRecordsAtOnce = 16;  // each may have a mebibyte

[[noreturn]] void refuse_field(const std::string& path, const std::string& rule) {
  throw_violations({{path, "invalid " + path + ": " + rule}});
}

std::size_t page_size(const ListScopesRequest& request) {
  if (request.page_size() > kLargestPage)
    refuse_field("page_size", "must be at most " + std::to_string(kLargestPage));
  return request.page_size() == 0 ? kDefaultPage : request.page_size();
}

/// Which of the records that the caller may read are to be listed.
ListedRecords wanted_records(Connection& connection, const Caller& caller,
                             const ListScopesRequest& request) {
  ListedRecords wanted;
  if (!request.path().empty()) {
    const Setting* const setting = find_setting(request.path());
    if (setting == nullptr) refuse_field("path", "there is no setting " + quote(request.path()));
    if (request.without_projects()) refuse_field("path", "must be absent without projects");
    for (const auto* step : setting->steps) wanted.steps.push_back(step->json_name());
  }
  if (request.position() == 0) return wanted;
  if (!caller.may_anywhere(Role::kAuditor))
    throw ConnectError(Code::kPermissionDenied, "an earlier position needs the role auditor; " +
                                                    caller.name + " has viewer");
  const Position head = read_head(connection).position;
  if (request.position() > static_cast<std::uint64_t>(head.value))
    throw ConnectError(Code::kOutOfRange,
                       "invalid position: " + std::to_string(request.position()) +
                           " is in the future; the log is at position " +
                           std::to_string(head.value));
  wanted.at = {static_cast<std::int64_t>(request.position())};
  return wanted;
}

/// The storage key of the last scope of the previous page.
std::string checked_cursor(const std::string& cursor) {
  if (cursor.empty()) return cursor;
  try {
    return parse_storage_key(cursor).storage_key();
  } catch (const std::invalid_argument&) {
    refuse_field("cursor", "malformed");
  }
}

/// The scopes at or below `wanted` that the caller may read completely, so that nothing else is
/// read. In order, none inside another.
std::vector<KeyRange> readable_ranges(const Caller& caller, const ScopeKey& wanted) {
  if (caller.may(Role::kViewer, wanted)) return {scopes_from(wanted)};
  const KeyRange all = scopes_from(wanted);
  std::vector<KeyRange> ranges;
  for (const Grant& held : caller.grants) {
    const std::optional<ScopeKey> key = held.scope.key();
    if (!key) continue;
    const KeyRange range = scopes_from(*key);
    if (range.low >= all.low && range.low < all.high) ranges.push_back(range);
  }
  std::ranges::sort(ranges, {}, &KeyRange::low);
  std::vector<KeyRange> apart;
  for (const KeyRange& range : ranges)
    if (apart.empty() || range.low >= apart.back().high) apart.push_back(range);
  return apart;
}

/// The page's scopes, before their records are read: at most one more than fits.
std::vector<ListedScope> find_scopes(Connection& connection, const ListedRecords& wanted,
                                     const std::vector<KeyRange>& ranges,
                                     const ListScopesRequest& request, std::size_t limit) {
  const std::string after = checked_cursor(request.cursor());
  const std::string& org = request.key().org();
  std::vector<ListedScope> scopes;
  if (request.without_projects()) {
    for (const DomainWithSettings& one :
         domains_with_projects(connection, ranges, after, limit, wanted.at)) {
      ListedScope& scope = scopes.emplace_back();
      *scope.mutable_key() = settings_key({one.domain, ""}, org);
      scope.set_projects(static_cast<std::uint64_t>(one.projects));
    }
    return scopes;
  }
  for (const KeyRange& range : ranges) {
    if (range.high <= after) continue;
    for (const std::string& key :
         keys_with_settings(connection, range, after, limit - scopes.size(), wanted))
      *scopes.emplace_back().mutable_key() = settings_key(parse_storage_key(key), org);
    if (scopes.size() == limit) break;
  }
  return scopes;
}

/// Adds the settings of the scopes at a position. Returns their size in bytes.
std::size_t add_past(Connection& connection, const std::map<std::string, ListedScope*>& by_key,
                     Position at) {
  std::vector<std::string> streams;
  for (const auto& [key, scope] : by_key)
    streams.push_back(settings_stream(parse_storage_key(key)).value);
  std::size_t bytes = 0;
  auto scope = by_key.begin();
  for (const auto& event : read_states(connection, streams, at)) {
    ListedScope& listed = *(scope++)->second;
    if (!event) continue;  // a domain that only has projects
    listed.set_version(static_cast<std::uint64_t>(event->version.value));
    listed.set_erased(!event->payload);
    if (!event->payload) continue;
    *listed.mutable_settings() = settings_of(*event->payload, event->position);
    bytes += event->payload->size();
  }
  return bytes;
}

/// Adds the settings of the scopes from `begin` to `end`. Returns their size in bytes.
std::size_t add_records(Connection& connection, const Caller& caller, Position at,
                        ListedScope* begin, ListedScope* end) {
  std::map<std::string, ListedScope*> by_key;
  std::vector<std::string> keys;
  for (ListedScope* scope = begin; scope != end; ++scope) {
    const ScopeKey key = scope_key(scope->key());
    if (!caller.may(Role::kViewer, key)) continue;  // only some of its projects
    by_key[keys.emplace_back(key.storage_key())] = scope;
  }
  if (at.value > 0) return add_past(connection, by_key, at);
  std::size_t bytes = 0;
  for (const SettingsRow& row : fetch_settings(connection, keys).rows) {
    ListedScope* const scope = by_key.at(row.key);
    scope->set_version(static_cast<std::uint64_t>(row.version));
    if (const auto read = read_json(row.data, scope->mutable_settings(), JsonMode::kStored);
        read.error)
      throw std::runtime_error("the settings " + row.key +
                               " cannot be read: " + read.error->message());
    bytes += row.data.size();
  }
  return bytes;
}

}  // namespace

ListScopesResponse list_scopes(Connection& connection, const RequestContext& context,
                               const ListScopesRequest& request) {
  const ScopeKey wanted = request.has_key() ? checked_key(context, &request.key()) : ScopeKey();
  const std::size_t size = page_size(request);
  const ListedRecords records = wanted_records(connection, context.caller, request);
  Caller caller = context.caller;
  if (records.at.value > 0)  // only where the caller may read history
    std::erase_if(caller.grants, [](const Grant& held) { return held.role < Role::kAuditor; });
  const auto ranges = readable_ranges(caller, wanted);
  std::vector<ListedScope> scopes = find_scopes(connection, records, ranges, request, size + 1);
  const std::size_t most = std::min(size, scopes.size());
  std::size_t count = 0;
  for (std::size_t bytes = 0; count < most && bytes < kFullPage;) {
    context.keep_going();
    const std::size_t next = std::min(count + kRecordsAtOnce, most);
    bytes += add_records(connection, caller, records.at, &scopes[count], scopes.data() + next);
    count = next;
  }
  ListScopesResponse response;
  if (count < scopes.size())
    response.set_next_cursor(scope_key(scopes[count - 1].key()).storage_key());
  for (std::size_t i = 0; i < count; ++i) *response.add_scopes() = std::move(scopes[i]);
  return response;
}

}  // namespace writ
