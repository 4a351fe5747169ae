#include "service/oidc/jwt.h"

#include <cjose/cjose.h>
#include <openssl/err.h>

#include <algorithm>
#include <variant>

#include "schema/text/base64.h"
#include "schema/text/quote.h"
#include "service/rpc/error.h"

namespace writ {
namespace {

constexpr std::size_t kMinRsaBits = 2048;

JsonValue jwt_part(std::string_view encoded, const std::string& name) {
  auto parsed = parse_json(decode_base64(encoded).value_or(""));
  JsonValue* const json = std::get_if<JsonValue>(&parsed);
  if (json == nullptr || json->object() == nullptr)
    reject_jwt("is malformed: its " + name + " is not a JSON object in base64url");
  return std::move(*json);
}

}  // namespace

void reject_jwt(const std::string& why) {
  throw ConnectError(Code::kUnauthenticated, "the JWT " + why);
}

Jwt parse_jwt(std::string_view text) {
  if (text.size() > kMaxJwtBytes)
    reject_jwt("is larger than 16 KiB; have the provider include fewer groups or claims");
  if (std::ranges::count(text, '.') != 2)
    throw ConnectError(Code::kUnauthenticated,
                       "the token is neither a Writ token (writ_...) nor a signed JWT; if the "
                       "provider's access tokens are opaque, send the ID token");
  const std::size_t first = text.find('.'), last = text.rfind('.');
  const JsonValue header = jwt_part(text.substr(0, first), "header");
  const std::string algorithm(header.text_at({"alg"}));
  if (algorithm != "RS256" && algorithm != "ES256")
    reject_jwt("has the algorithm " + quote_start(algorithm, 20) +
               "; only RS256 and ES256 are accepted");
  if (header.find({"crit"}) != nullptr)
    reject_jwt("has critical header extensions, which are not supported");
  return {text, algorithm, std::string(header.text_at({"kid"})),
          jwt_part(text.substr(first + 1, last - first - 1), "payload")};
}

struct JwtKeys::Key {
  std::string id, algorithm;
  std::unique_ptr<cjose_jwk_t, bool (*)(cjose_jwk_t*)> jwk{nullptr, &cjose_jwk_release};
};

JwtKeys::JwtKeys(const JsonValue& jwks) {
  const JsonValue* const all = jwks.find({"keys"});
  if (all == nullptr || all->array() == nullptr) return;
  for (const JsonValue& one : *all->array()) {
    const bool rsa = one.text_at({"kty"}) == "RSA";
    if (!rsa && (one.text_at({"kty"}) != "EC" || one.text_at({"crv"}) != "P-256")) continue;
    if (one.text_at({rsa ? "n" : "x"}).empty() || one.text_at({rsa ? "e" : "y"}).empty()) continue;
    auto key = std::make_shared<Key>();
    key->id = one.text_at({"kid"});
    key->algorithm = std::string(rsa ? "RS256" : "ES256");
    const std::string_view use = one.text_at({"use"}), algorithm = one.text_at({"alg"});
    if ((!use.empty() && use != "sig") || (!algorithm.empty() && algorithm != key->algorithm))
      continue;
    const std::string text = json_text(one);
    cjose_err error{};
    key->jwk.reset(cjose_jwk_import(text.data(), text.size(), &error));
    if (key->jwk && (!rsa || cjose_jwk_get_keysize(key->jwk.get(), &error) >= kMinRsaBits))
      keys_.push_back(std::move(key));
  }
  ERR_clear_error();
}

JwtKeys::Verdict JwtKeys::verify(const Jwt& jwt) const {
  Verdict verdict = Verdict::kUnknownKey;
  for (const auto& key : keys_) {
    if (key->algorithm != jwt.algorithm || (!jwt.key_id.empty() && key->id != jwt.key_id)) continue;
    cjose_err error{};
    const std::unique_ptr<cjose_jws_t, void (*)(cjose_jws_t*)> jws(
        cjose_jws_import(jwt.text.data(), jwt.text.size(), &error), &cjose_jws_release);
    if (jws && cjose_jws_verify(jws.get(), key->jwk.get(), &error)) return Verdict::kValid;
    ERR_clear_error();  // or this thread's TLS session would take the error for its own
    verdict = Verdict::kBadSignature;
  }
  return verdict;
}

}  // namespace writ
