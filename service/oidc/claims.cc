#include "service/oidc/claims.h"

#include <algorithm>
#include <chrono>

#include "schema/text/quote.h"
#include "schema/text/utf8.h"
#include "service/oidc/jwt.h"

namespace writ {
namespace {

constexpr std::size_t kMaxClaimNameBytes = 255;
constexpr double kEndOfYear9999 = 253'402'300'799;

/// By its exact name, which may be a URL with dots, or else by a path like `realm_access.roles`.
const JsonValue* find_claim(const JsonValue& claims, std::string_view name) {
  if (const JsonValue* const exact = claims.find({name})) return exact;
  const std::size_t dot = name.find('.');
  const JsonValue* const outer =
      dot == std::string_view::npos ? nullptr : claims.find({name.substr(0, dot)});
  return outer == nullptr ? nullptr : find_claim(*outer, name.substr(dot + 1));
}

/// A claim that is a string or a list of strings.
std::vector<std::string> claim_strings(const JsonValue* claim) {
  std::vector<std::string> all;
  if (claim != nullptr && claim->string() != nullptr) all.push_back(*claim->string());
  if (claim != nullptr && claim->array() != nullptr)
    for (const JsonValue& one : *claim->array())
      if (one.string() != nullptr) all.push_back(*one.string());
  return all;
}

Timestamp claim_time(const JsonValue& claims, const std::string& name) {
  const JsonValue* const claim = claims.find({name});
  if (claim == nullptr) return {};
  double seconds = -1;
  if (claim->integer() != nullptr) seconds = static_cast<double>(*claim->integer());
  if (claim->fraction() != nullptr) seconds = *claim->fraction();
  if (seconds < 0 || seconds > kEndOfYear9999)
    reject_jwt("is malformed: " + name + " must be a number of seconds since 1970");
  return Timestamp(
      std::chrono::duration_cast<Timestamp::duration>(std::chrono::duration<double>(seconds)));
}

void check_audience(const JsonValue& claims, const OidcOptions& options) {
  const std::vector<std::string> audiences = claim_strings(claims.find({"aud"}));
  for (const std::string& one : audiences)
    if (!one.empty() && (one == options.client_id || one == options.cli_client_id ||
                         std::ranges::count(options.audiences, one) > 0))
      return;
  if (audiences.empty()) reject_jwt("has no audience (aud)");
  reject_jwt("is for the audience " + quote_start(audiences.front(), 200) +
             ", which is not this server's --oidc-audience or client id");
}

std::string user_of_claims(const JsonValue& claims, const std::string& name) {
  const JsonValue* const user = find_claim(claims, name);
  if (user == nullptr || user->string() == nullptr || !is_claim_name(*user->string())) return "";
  const JsonValue* const verified = claims.find({"email_verified"});
  if (name == "email" && verified != nullptr && *verified != JsonValue(true) &&
      *verified != JsonValue("true"))
    return "";
  return *user->string();
}

std::string missing_groups_warning(const JsonValue& claims, const std::string& name) {
  const bool overage =
      claims.find({"_claim_names", name}) != nullptr || claims.find({"hasgroups"}) != nullptr;
  return "the JWT has no claim " + quote(name) +
         (overage ? ", because the user is in too many groups; have the provider send only the "
                    "groups assigned to this application"
                  : ", so no group's roles apply; have the provider send it, and check "
                    "--oidc-groups-claim and --oidc-scopes");
}

}  // namespace

bool is_claim_name(std::string_view name) {
  return !name.empty() && name.size() <= kMaxClaimNameBytes && is_utf8(name) &&
         std::ranges::none_of(name, [](unsigned char c) { return c < ' ' || c == 0x7f; });
}

OidcIdentity read_claims(const JsonValue& claims, const OidcOptions& options) {
  if (claims.text_at({"iss"}) != options.issuer)
    reject_jwt("is from the issuer " + quote_start(claims.text_at({"iss"}), 200) +
               "; this server trusts " + quote(options.issuer));
  check_audience(claims, options);
  OidcIdentity identity;
  identity.subject = claims.text_at({"sub"});
  if (!is_claim_name(identity.subject))
    reject_jwt("needs a subject (sub) of 1 to 255 bytes without control characters");
  if (claims.find({"exp"}) == nullptr) reject_jwt("has no expiry (exp)");
  identity.expires = claim_time(claims, "exp");
  identity.not_before = claim_time(claims, "nbf");
  identity.issued = claim_time(claims, "iat");
  identity.nonce = claims.text_at({"nonce"});
  identity.user = user_of_claims(claims, options.user_claim);
  const JsonValue* const groups = find_claim(claims, options.groups_claim);
  identity.groups = claim_strings(groups);
  if (groups == nullptr)
    identity.groups_warning = missing_groups_warning(claims, options.groups_claim);
  return identity;
}

void check_validity(const OidcIdentity& identity, Timestamp now) {
  if (identity.expires <= now)
    reject_jwt("expired at " + format_timestamp(identity.expires).substr(0, 19) +
               "Z; sign in again");
  if (const Timestamp start = std::max(identity.not_before, identity.issued);
      start > now + kMaxIssuerSkew)
    reject_jwt("is not valid before " + format_timestamp(start).substr(0, 19) +
               "Z; check the clocks");
}

}  // namespace writ
