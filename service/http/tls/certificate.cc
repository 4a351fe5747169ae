#include "service/http/tls/certificate.h"

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <sys/stat.h>

#include <cerrno>
#include <cstring>
#include <ctime>
#include <fstream>
#include <string_view>
#include <utility>

namespace writ {
namespace {

using std::chrono::system_clock;

constexpr std::chrono::milliseconds kLookEvery{500};
// Each new context has new keys for session tickets.
constexpr std::chrono::hours kRenewEvery{12};

// The protocols that we support, the best first, each after its length (RFC 7301).
constexpr unsigned char kProtocols[] = "\x02h2\x08http/1.1";
// For TLS 1.2; TLS 1.3 has its own. With all of these, old connections stay secret even if the key
// leaks.
constexpr const char* kCiphers = "ECDHE+AESGCM:ECDHE+CHACHA20";

int choose_protocol(SSL* /*ssl*/, const unsigned char** out, unsigned char* size,
                    const unsigned char* offered, unsigned offered_size, void* /*argument*/) {
  unsigned char* chosen = nullptr;
  const int result = SSL_select_next_proto(&chosen, size, kProtocols, sizeof kProtocols - 1,
                                           offered, offered_size);
  *out = chosen;
  return result == OPENSSL_NPN_NEGOTIATED ? SSL_TLSEXT_ERR_OK : SSL_TLSEXT_ERR_ALERT_FATAL;
}

// OpenSSL would ask for the passphrase at the terminal.
int no_passphrase(char* /*to*/, int /*size*/, int /*writing*/, void* /*argument*/) { return -1; }

[[noreturn]] void fail(const std::string& file, std::string_view why) {
  throw CertificateError("cannot use " + file + ": " + std::string(why));
}

void check_readable(const std::string& file) {
  if (!std::ifstream(file).good()) fail(file, std::strerror(errno));
}

std::shared_ptr<SSL_CTX> new_context() {
  std::shared_ptr<SSL_CTX> made(SSL_CTX_new(TLS_server_method()), &SSL_CTX_free);
  SSL_CTX* const context = made.get();
  if (context == nullptr || SSL_CTX_set_cipher_list(context, kCiphers) != 1) throw std::bad_alloc();
  SSL_CTX_set_min_proto_version(context, TLS1_2_VERSION);
  // HTTP itself shows whether a request is complete. Without the last option, we could send nothing
  // more after either side has closed its half without TLS's goodbye.
  SSL_CTX_set_options(
      context, SSL_OP_NO_COMPRESSION | SSL_OP_NO_RENEGOTIATION | SSL_OP_IGNORE_UNEXPECTED_EOF);
  SSL_CTX_set_mode(context, SSL_MODE_ENABLE_PARTIAL_WRITE | SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER |
                                SSL_MODE_RELEASE_BUFFERS);
  SSL_CTX_set_read_ahead(context, 1);
  // Clients keep their sessions themselves, as tickets.
  SSL_CTX_set_session_cache_mode(context, SSL_SESS_CACHE_OFF);
  SSL_CTX_set_alpn_select_cb(context, choose_protocol, nullptr);
  SSL_CTX_set_default_passwd_cb(context, no_passphrase);
  return made;
}

system_clock::time_point time_of(const ASN1_TIME* time) {
  std::tm parts{};
  ASN1_TIME_to_tm(time, &parts);
  return system_clock::from_time_t(timegm(&parts));
}

std::string date_of(system_clock::time_point time) {
  const std::time_t seconds = system_clock::to_time_t(time);
  std::tm parts{};
  gmtime_r(&seconds, &parts);
  char text[32];
  return {text, std::strftime(text, sizeof text, "%Y-%m-%d %H:%M UTC", &parts)};
}

}  // namespace

Certificate::Certificate(CertificateFiles files, Tell tell)
    : files_(std::move(files)), tell_(std::move(tell)), seen_(stamps()) {
  load();
}

std::shared_ptr<SSL_CTX> Certificate::context() {
  const std::lock_guard lock(mutex_);
  look();
  return context_;
}

system_clock::time_point Certificate::expires() {
  const std::lock_guard lock(mutex_);
  look();
  return expires_;
}

void Certificate::look() {
  const auto now = Clock::now();
  if (now < look_again_) return;
  look_again_ = now + kLookEvery;
  // Taken before the files are read, so that a change during the reading is noticed next time.
  const Stamps stamps = this->stamps();
  const bool changed = std::exchange(seen_, stamps) != stamps;
  if (!changed && trouble_.empty() && now < renew_) return;
  try {
    load();
    if (changed || !trouble_.empty())
      tell_("the certificate in " + files_.chain + " was read again; it expires on " +
            date_of(expires_));
    trouble_.clear();
  } catch (const CertificateError& error) {
    if (std::exchange(trouble_, error.what()) != error.what())
      tell_("warning: " + trouble_ + "; the old certificate stays in use; it expires on " +
            date_of(expires_));
  }
}

Certificate::Stamps Certificate::stamps() const {
  Stamps stamps;
  for (std::size_t i = 0; i < stamps.size(); ++i) {
    struct stat status {};
    if (::stat((i == 0 ? files_.chain : files_.key).c_str(), &status) != 0) continue;
    stamps[i] = {status.st_ino, std::chrono::seconds(status.st_ctim.tv_sec) +
                                    std::chrono::nanoseconds(status.st_ctim.tv_nsec)};
  }
  return stamps;
}

void Certificate::load() {
  check_readable(files_.chain);
  check_readable(files_.key);
  std::shared_ptr<SSL_CTX> context = new_context();
  ERR_clear_error();
  if (SSL_CTX_use_certificate_chain_file(context.get(), files_.chain.c_str()) != 1)
    fail(files_.chain, "it has no certificate in PEM form, or a weak one");
  if (SSL_CTX_use_PrivateKey_file(context.get(), files_.key.c_str(), SSL_FILETYPE_PEM) != 1) {
    const bool other = ERR_GET_LIB(ERR_peek_error()) == ERR_LIB_X509;
    fail(files_.key, other ? "it is not the key of the certificate in " + files_.chain
                           : "it has no private key in PEM form without a passphrase");
  }
  // OpenSSL keeps a pair for each algorithm, so it has not compared a key of another algorithm.
  if (SSL_CTX_check_private_key(context.get()) != 1)
    fail(files_.key, "it is not the key of the certificate in " + files_.chain);
  const X509* const certificate = SSL_CTX_get0_certificate(context.get());
  expires_ = time_of(X509_get0_notAfter(certificate));
  context_ = std::move(context);
  renew_ = Clock::now() + kRenewEvery;
  if (expires_ <= system_clock::now())
    tell_("warning: the certificate in " + files_.chain + " expired on " + date_of(expires_) +
          ": clients will refuse it");
}

}  // namespace writ
