#pragma once

#include <openssl/types.h>
#include <sys/types.h>

#include <array>
#include <chrono>
#include <functional>
#include <memory>
#include <mutex>
#include <stdexcept>
#include <string>

namespace writ {

/// A certificate or its key cannot be used; the text names the file and the reason.
class CertificateError : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

/// PEM files.
struct CertificateFiles {
  std::string chain;  ///< The server's certificate first, then those between it and the authority.
  std::string key;    ///< Without a passphrase.
};

/// What a server shows to its TLS clients. The files are read again when they change. If the new
/// ones cannot be used, the old certificate stays in use and `Tell` gets the reason. Thread-safe.
class Certificate {
 public:
  /// Gets one line for the operator.
  using Tell = std::function<void(const std::string&)>;

  /// Throws CertificateError.
  Certificate(CertificateFiles files, Tell tell);

  /// For a new connection: the certificate and the TLS options.
  std::shared_ptr<SSL_CTX> context();
  /// When the certificate expires.
  std::chrono::system_clock::time_point expires();

 private:
  using Clock = std::chrono::steady_clock;
  using Time = std::chrono::system_clock::time_point;

  /// Identifies one state of a file.
  struct Stamp {
    ino_t inode = 0;
    std::chrono::nanoseconds changed{};
    bool operator==(const Stamp&) const = default;
  };
  using Stamps = std::array<Stamp, 2>;

  void look();
  Stamps stamps() const;
  void load();

  const CertificateFiles files_;
  const Tell tell_;

  std::mutex mutex_;
  std::shared_ptr<SSL_CTX> context_;
  Time expires_;
  Stamps seen_;
  std::string trouble_;  // why the files cannot be used; "" when they are
  Clock::time_point look_again_;
  Clock::time_point renew_;
};

}  // namespace writ
