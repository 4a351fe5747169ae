#include "service/identity/service.h"

#include "service/settings/proto_time.h"
#include "writ/identity/v1/identity.pb.h"

namespace writ {

void register_identity_service(Router& router, const Authenticator& authenticator) {
  using Request = identity::v1::WhoAmIRequest;
  using Response = identity::v1::WhoAmIResponse;
  router.unary<Request, Response>(find_method(Request::descriptor(), "IdentityService", "WhoAmI"),
                                  [&authenticator](const RequestContext& context, const Request&) {
                                    const Authenticator::Recognised known =
                                        authenticator.recognise(*context.http);
                                    Response response;
                                    response.set_name(known.caller.name);
                                    auto* const role = response.add_roles();
                                    role->set_role(std::string(role_name(known.caller.role)));
                                    for (const RoleScope& scope : known.caller.scopes)
                                      role->add_scopes(scope.text());
                                    if (known.expires)
                                      *response.mutable_expires() = to_proto(*known.expires);
                                    return response;
                                  });
}

}  // namespace writ
