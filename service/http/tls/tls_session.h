#pragma once

#include <openssl/bio.h>

#include <cstddef>
#include <memory>
#include <string_view>

#include "service/http/tls/transfer.h"

namespace writ {

/// The TLS side of a connected socket. Waits only when asked to. Used by one thread.
class TlsSession {
 public:
  enum class Handshake {
    kDone,
    kWaits,      ///< Poll for `events` and call again.
    kFailed,     ///< The client knows why, if it listens.
    kPlainHttp,  ///< The client speaks HTTP without TLS.
  };

  TlsSession(SSL_CTX& context, int fd);
  ~TlsSession();
  TlsSession(const TlsSession&) = delete;
  TlsSession& operator=(const TlsSession&) = delete;

  /// Continues the handshake. `events` is set for kWaits.
  Handshake shake_hands(short* events);

  /// With `wait`, its first read of the socket blocks up to SO_RCVTIMEO, which saves a failed read
  /// and a poll. Later ones do not, so a client cannot extend the wait byte by byte.
  Transfer receive(char* to, std::size_t size, bool wait = false);
  /// After kTimeout, the next call must begin with the same bytes.
  Transfer send(std::string_view bytes);
  /// Tells the client that nothing more follows, unless the connection is broken.
  void say_goodbye();

 private:
  static const BIO_METHOD* socket_method();
  static int read_socket(BIO* bio, char* to, int size);
  static int write_socket(BIO* bio, const char* bytes, int size);

  Transfer result(int returned, std::size_t size);
  static void count_message(int sent, int version, int type, const void* bytes, std::size_t size,
                            SSL* ssl, void* session);

  std::unique_ptr<SSL, void (*)(SSL*)> ssl_;
  const int fd_;
  bool usable_ = false;              // greeted, and not broken
  bool wait_ = false, eof_ = false;  // of the socket
  int messages_ = 0;                 // of the client's handshake protocol
};

}  // namespace writ
