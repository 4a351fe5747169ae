#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <string>

#include "events/database/connection_pool.h"
#include "events/log/read/follower.h"
#include "service/resources/api/answer_form.h"
#include "service/resources/read/type_feed.h"
#include "service/resources/write/service.h"
#include "service/rpc/context.h"

namespace writ {

/// What a watch needs besides its request.
struct ResourceSources {
  ResourceService& service;
  ConnectionPool& pool;
  const LogFollower& follower;
  TypeFeed& feed;
  /// Identifies the sender of a request; throws ConnectError when access is refused. A watch
  /// repeats this.
  std::function<Caller(const HttpRequest&)> identify;
};

/// How long a watch may take: `timeoutSeconds`, within limits. Throws ResourceError.
std::chrono::seconds watch_time_of(const std::map<std::string, std::string>& parameters);

/// Streams the changes of a type's objects in a namespace, "" for all, as Kubernetes does: from the
/// parameter resourceVersion on, or first all existing objects. `below=true` adds the namespaces
/// below, `includePrevious=true` the previous state of each object. Ends after `timeoutSeconds`,
/// when the client disconnects or does not read, and when the caller loses access. A client resumes
/// from the last resourceVersion that it got. Takes up to some 2 MiB, or a few times the size of
/// one larger change. Throws ResourceError before it begins.
void watch_resources(const ResourceSources& sources, const RequestContext& context,
                     const KnownDefinition& type, const std::string& name_space,
                     const AnswerForm& form, const std::map<std::string, std::string>& parameters,
                     HttpResponse& response);

}  // namespace writ
