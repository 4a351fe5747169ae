#include "service/http/tls/certificate.h"

#include <openssl/ssl.h>

#include <boost/test/unit_test.hpp>

#include <filesystem>
#include <fstream>
#include <memory>
#include <string>
#include <vector>

#include "tests/service/http/test_certificate.h"
#include "tests/support/wait.h"

namespace writ::test {
namespace {

namespace fs = std::filesystem;

// The messages to the operator about a server's certificate.
struct Served {
  explicit Served(const CertificateFiles& files)
      : certificate(files, [this](const std::string& line) { told.push_back(line); }) {}

  /// The certificate that a new client would see.
  std::string serial() {
    const X509* shown = SSL_CTX_get0_certificate(certificate.context().get());
    const std::unique_ptr<BIGNUM, void (*)(BIGNUM*)> number(
        ASN1_INTEGER_to_BN(X509_get0_serialNumber(shown), nullptr), &BN_free);
    char* const text = BN_bn2hex(number.get());
    const std::string serial(text);
    OPENSSL_free(text);
    return serial;
  }
  bool tells(const std::string& words) {
    return wait_until([&] {
      certificate.context();
      return !told.empty() && told.back().find(words) != std::string::npos;
    });
  }

  std::vector<std::string> told;
  Certificate certificate;
};

void write(const std::string& file, const std::string& text) { std::ofstream(file) << text; }

BOOST_AUTO_TEST_SUITE(certificate)

BOOST_AUTO_TEST_CASE(what_cannot_be_used_is_refused_with_the_reason) {
  const TestCertificate good;
  const TestCertificate other;
  const CertificateFiles& files = good.files();
  const std::string text = files.key + ".text";
  const std::string locked = files.key + ".locked";
  write(text, "no certificate\n");
  BOOST_REQUIRE(
      std::system(("openssl pkey -aes256 -passout pass:secret -in " + files.key + " -out " + locked)
                      .c_str()) == 0);
  struct Row {
    CertificateFiles files;
    std::string error;
  };
  const Row rows[] = {
      {{"/none", files.key}, "cannot use /none: No such file or directory"},
      {{files.chain, "/none"}, "cannot use /none: No such file or directory"},
      {{text, files.key},
       "cannot use " + text + ": it has no certificate in PEM form, or a weak one"},
      {{files.chain, text},
       "cannot use " + text + ": it has no private key in PEM form without a passphrase"},
      {{files.chain, locked},
       "cannot use " + locked + ": it has no private key in PEM form without a passphrase"},
      {{files.chain, other.files().key},
       "cannot use " + other.files().key + ": it is not the key of the certificate in " +
           files.chain},
  };
  for (const Row& row : rows) {
    BOOST_CHECK_EXCEPTION(Served{row.files}, CertificateError, [&](const CertificateError& error) {
      BOOST_TEST(error.what() == row.error);
      return true;
    });
  }
}

BOOST_AUTO_TEST_CASE(a_new_one_is_read_while_it_is_in_use) {
  TestCertificate files;
  Served served(files.files());
  const std::string first = served.serial();
  files.renew();
  BOOST_TEST(wait_until([&] { return served.serial() != first; }));
  BOOST_TEST(served.tells("was read again; it expires on "));
}

BOOST_AUTO_TEST_CASE(the_old_one_stays_while_the_files_do_not_fit) {
  TestCertificate files;
  const TestCertificate other;
  Served served(files.files());
  const std::string first = served.serial();
  const fs::path chain = files.files().chain;
  fs::copy_file(other.files().chain, chain, fs::copy_options::overwrite_existing);
  BOOST_TEST(served.tells("it is not the key of the certificate in " + chain.string() +
                          "; the old certificate stays in use; it expires on "));
  BOOST_TEST(served.serial() == first);
  write(chain, "-----BEGIN CERTIFICATE-----\nMII");
  BOOST_TEST(served.tells("it has no certificate in PEM form"));
  fs::remove(chain);
  BOOST_TEST(served.tells("No such file or directory"));
  BOOST_TEST(served.serial() == first);
  BOOST_TEST(served.told.size() == 3U, "each reason is told once");
  files.renew();
  BOOST_TEST(served.tells("was read again"));
  BOOST_TEST(served.serial() != first);
}

BOOST_AUTO_TEST_CASE(its_end_is_known) {
  using std::chrono::hours;
  const TestCertificate files;  // for three days
  Served served(files.files());
  const auto left = served.certificate.expires() - std::chrono::system_clock::now();
  BOOST_TEST((left > hours(71) && left <= hours(72)));
}

BOOST_AUTO_TEST_CASE(one_that_has_expired_is_told) {
  TestCertificate files;
  files.renew(-1);
  BOOST_TEST(Served(files.files()).told.front().find(" expired on ") != std::string::npos);
}

BOOST_AUTO_TEST_SUITE_END()

}  // namespace
}  // namespace writ::test
