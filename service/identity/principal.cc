#include "service/identity/principal.h"

#include <stdexcept>

#include "events/sha256.h"
#include "service/api/proto_time.h"
#include "writ/identity/v1/access.pb.h"

namespace writ {

std::string oidc_principal(const std::string& issuer, const std::string& subject) {
  std::string id = kOidcPrincipal;
  id.reserve(id.size() + issuer.size() + 1 + subject.size());
  id.append(issuer).append("#").append(subject);
  return id;
}

std::string user_principal(std::string user) {
  if (user.find('@') != std::string::npos)
    for (char& c : user)
      if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
  return kUserPrincipal + user;
}

std::string credential_id(std::string_view secret_sha256) {
  constexpr std::size_t kIdDigits = 16;
  return hex(sha256("writ credential", secret_sha256)).substr(0, kIdDigits);
}

PrincipalRights::PrincipalRights(const identity::v1::Principal& principal) {
  const bool from_file = principal.id().starts_with(kFilePrincipal);
  caller.name = caller.person_name = principal.name();
  caller.principal = caller.person = principal.id();
  caller.attributed = true;
  for (const identity::v1::RoleGrant& grant : principal.grants()) {
    const auto role = parse_role(grant.role());
    if (!role)
      throw std::invalid_argument(principal.id() + " has the unknown role " + grant.role());
    caller.grants.push_back({*role, RoleScope::parse(grant.scope())});
  }
  if (principal.has_signed_out()) signed_out = from_proto(principal.signed_out(), "signed_out");
  caller.is_person = !principal.has_token() || principal.token().person();
  if (!principal.has_token()) return;

  const identity::v1::Credential& token = principal.token();
  caller.credential = token.id();
  caller.instance = token.instance();
  if (token.has_expires()) caller.expires = from_proto(token.expires(), "expires");
  if (!from_file) {
    caller.person = token.issuer();
    caller.person_name = token.issuer_name();
  }
  secret_sha256 = from_hex(token.secret_sha256());
  file = token.file();
  revoked = token.revoked();
}

}  // namespace writ
