#include "tests/service/http/test_certificate.h"

#include <openssl/opensslv.h>

#include <cstdlib>
#include <filesystem>
#include <stdexcept>

namespace writ::test {
namespace {

constexpr char kNewKey[] = " -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout ";

void run(const std::string& command) {
  if (std::system(("{ " + command + "; } 2>/dev/null").c_str()) != 0)
    throw std::runtime_error("this failed: " + command);
}

}  // namespace

bool over_tls() { return std::getenv("WRIT_TEST_TLS") != nullptr; }

TestCertificate::TestCertificate()
    : directory_((std::filesystem::temp_directory_path() / "writ_certificate_XXXXXX").string()) {
  if (mkdtemp(directory_.data()) == nullptr) throw std::runtime_error("no temporary directory");
  files_ = {directory_ + "/tls.crt", directory_ + "/tls.key"};
  const std::string between = directory_ + "/between";
  run("openssl req -x509 -days 9 -subj /CN=authority -out " + authority() + kNewKey + directory_ +
      "/ca.key");
  run("openssl req -x509 -days 9 -subj /CN=between -CA " + authority() + " -CAkey " + directory_ +
      "/ca.key -out " + between + ".crt" + kNewKey + between + ".key");
  renew();
}

TestCertificate::~TestCertificate() { std::filesystem::remove_all(directory_); }

void TestCertificate::renew(int days, const std::string& names) {
  const std::string between = directory_ + "/between";
  const std::string chain = files_.chain + ".new";
  const std::string key = files_.key + ".new";
  // From 3.4, OpenSSL refuses an end before the start.
  const std::string validity = days < 0 && OPENSSL_VERSION_PREREQ(3, 4)
                                   ? "-not_before 20200101000000Z -not_after 20200102000000Z"
                                   : "-days " + std::to_string(days);
  run("openssl req -subj /CN=localhost -addext subjectAltName=" + names + kNewKey + key +
      " | openssl x509 -req -copy_extensions copy -CA " + between + ".crt -CAkey " + between +
      ".key " + validity + " -out " + chain + " && cat " + between + ".crt >> " + chain);
  std::filesystem::rename(chain, files_.chain);
  std::filesystem::rename(key, files_.key);
}

}  // namespace writ::test
