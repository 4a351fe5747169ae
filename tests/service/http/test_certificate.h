#pragma once

#include <string>

#include "service/http/tls/certificate.h"

namespace writ::test {

/// Whether the tests of the HTTP server use TLS: set WRIT_TEST_TLS in the environment.
bool over_tls();

/// A certificate in a temporary directory, with an intermediate one between it and its authority.
class TestCertificate {
 public:
  TestCertificate();
  ~TestCertificate();
  TestCertificate(const TestCertificate&) = delete;
  TestCertificate& operator=(const TestCertificate&) = delete;

  const CertificateFiles& files() const { return files_; }
  /// The file with the authority's certificate.
  std::string authority() const { return directory_ + "/ca.crt"; }
  /// Replaces the files: first the certificate, then the key. With fewer than 0 days it has
  /// expired.
  void renew(int days = 3, const std::string& names = "DNS:localhost,IP:127.0.0.1");

 private:
  std::string directory_;
  CertificateFiles files_;
};

}  // namespace writ::test
