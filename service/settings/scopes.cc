#include "service/settings/scopes.h"

#include <algorithm>

#include "projections/settings/table.h"
#include "schema/text/near_miss.h"
#include "service/api/requests.h"
#include "service/settings/scope_list.h"
#include "writ/settings/v1/scopes.pb.h"

namespace writ {
namespace {

constexpr std::size_t kShortest = 3;  // that may stand for a longer name

/// The most similar of `names` to `name`, "" for none. Only names that the caller may read are
/// compared.
template <class KeyOf>
std::string similar_name(const RequestContext& context, const std::string& name,
                         std::vector<std::string> names, const KeyOf& key_of_name) {
  std::erase_if(names, [&](const std::string& one) {
    return one.empty() || !context.caller.may(Role::kViewer, key_of_name(one));
  });
  std::string nearest = nearest_name(name, names);
  if (!nearest.empty() || name.size() < kShortest) return nearest;
  // People also shorten names.
  const auto longer =
      std::ranges::find_if(names, [&](const std::string& one) { return one.starts_with(name); });
  return longer == names.end() ? "" : *longer;
}

settings::v1::FindSimilarScopeResponse find_similar(
    Connection& connection, const RequestContext& context,
    const settings::v1::FindSimilarScopeRequest& request) {
  ScopeKey key = checked_key(context, key_of(request));
  settings::v1::FindSimilarScopeResponse response;
  if (key.domain.empty() || has_settings(connection, key.storage_key())) return response;
  const std::vector<std::string> projects = projects_with_settings(connection, key.domain);
  std::string* const name = projects.empty() ? &key.domain : &key.project;
  if (name->empty()) return response;
  *name = similar_name(
      context, *name, projects.empty() ? domains_with_settings(connection) : projects,
      [&](const std::string& one) {
        return projects.empty() ? ScopeKey{one, key.project} : ScopeKey{key.domain, one};
      });
  if (!name->empty()) *response.mutable_similar() = settings_key(key, request.key().org());
  return response;
}

}  // namespace

void register_scope_service(Router& router, ConnectionPool& pool) {
  const auto serve = [&]<class Request, class Response>(
                         const char* name,
                         Response (*answer)(Connection&, const RequestContext&, const Request&)) {
    router.unary<Request, Response>(
        find_method(Request::descriptor(), "ScopeService", name),
        [&pool, answer](const RequestContext& context, const Request& request) {
          return pool.read(context.deadline, [&](Connection& connection) {
            return answer(connection, context, request);
          });
        });
  };
  serve("FindSimilarScope", find_similar);
  serve("ListScopes", list_scopes);
}

}  // namespace writ
