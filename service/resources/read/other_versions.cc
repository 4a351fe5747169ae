#include "service/resources/read/other_versions.h"

#include <set>

#include "projections/resources/list.h"
#include "projections/resources/lookup.h"

namespace writ {
namespace {

std::string version_advice(const KnownDefinition& type) {
  return "; versions are separate stores, without conversion: see kubectl get " +
         (type.retired ? "--raw /apis/" + type.type.api_version() + "/" + type.type.plural
                       : type.type.id());
}

}  // namespace

std::vector<std::string> other_version_warnings(ConnectionPool& pool, const RequestContext& context,
                                                const Definitions& types,
                                                const ResourceQuery& query,
                                                const std::string& name) {
  std::vector<std::string> warnings;
  for (const KnownDefinition& other : types.all()) {
    if (other.type.plural != query.type.plural || other.type.group != query.type.group ||
        other.type.version == query.type.version)
      continue;
    const auto last_between = [&](const std::string& first, const std::string& last) {
      const ListedResources range{context.caller.instance + "/" + other.type.id(),
                                  "",
                                  "",
                                  false,
                                  {},
                                  {first, "", ""},
                                  {last, "", name.empty() ? "~" : name}};
      return pool.read(context.deadline, [&](Connection& one) { return last_place(one, range); });
    };
    const std::string& in = query.name_space;
    auto found = last_between(in, in.empty() && name.empty() ? "~" : in);
    if (!found && query.below && name.empty()) found = last_between(in + ":", in + ";");
    if (found && (name.empty() || found->name == name))
      warnings.push_back(
          "version " + other.type.version + " has " +
          (name.empty() ? "objects that this list does not show" : "an object named " + name) +
          version_advice(other));
  }
  return warnings;
}

std::vector<std::string> hidden_version_warnings(const std::string& conninfo,
                                                 const Definitions& types) {
  std::vector<std::string> warnings;
  std::set<std::string> names;
  std::optional<Connection> connection;
  for (const KnownDefinition& type : types.all()) {
    if (names.insert(type.crd_name()).second) continue;  // the storage version comes first
    if (!connection) connection.emplace(conninfo);
    if (const std::int64_t count = count_objects(*connection, type.type.id()); count > 0)
      warnings.push_back(type.crd_name() + " has " + std::to_string(count) +
                         (count == 1 ? " object" : " objects") + " in version " +
                         type.type.version + version_advice(type));
  }
  return warnings;
}

}  // namespace writ
