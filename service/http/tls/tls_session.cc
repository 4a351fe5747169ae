#include "service/http/tls/tls_session.h"

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <poll.h>
#include <sys/socket.h>

#include <new>
#include <utility>

namespace writ {
namespace {

// A handshake needs at most five records. More are changes of keys, which a client could send
// forever without a request.
constexpr int kMostMessages = 64;

}  // namespace

TlsSession::TlsSession(SSL_CTX& context, int fd) : ssl_(SSL_new(&context), &SSL_free), fd_(fd) {
  BIO* const bio = ssl_ ? BIO_new(socket_method()) : nullptr;
  if (bio == nullptr) throw std::bad_alloc();
  BIO_set_data(bio, this);
  BIO_set_init(bio, 1);
  SSL_set_bio(ssl_.get(), bio, bio);
  SSL_set_accept_state(ssl_.get());
  SSL_set_msg_callback(ssl_.get(), &TlsSession::count_message);
  SSL_set_msg_callback_arg(ssl_.get(), this);
}

TlsSession::~TlsSession() = default;

/// OpenSSL's own socket BIO cannot choose for each call whether to block.
const BIO_METHOD* TlsSession::socket_method() {
  static const BIO_METHOD* const method = [] {
    BIO_METHOD* const made = BIO_meth_new(BIO_get_new_index() | BIO_TYPE_SOURCE_SINK, "socket");
    if (made == nullptr) throw std::bad_alloc();
    BIO_meth_set_read(made, &read_socket);
    BIO_meth_set_write(made, &write_socket);
    BIO_meth_set_ctrl(made, [](BIO* bio, int command, long, void*) -> long {
      if (command == BIO_CTRL_EOF) return static_cast<TlsSession*>(BIO_get_data(bio))->eof_;
      return command == BIO_CTRL_FLUSH;
    });
    return made;
  }();
  return method;
}

int TlsSession::read_socket(BIO* bio, char* to, int size) {
  auto& self = *static_cast<TlsSession*>(BIO_get_data(bio));
  const int flags = std::exchange(self.wait_, false) ? 0 : MSG_DONTWAIT;
  const int moved = static_cast<int>(recv(self.fd_, to, size, flags));
  BIO_clear_retry_flags(bio);
  if (moved < 0 && BIO_sock_should_retry(moved) != 0) BIO_set_retry_read(bio);
  self.eof_ = moved == 0;
  return moved;
}

int TlsSession::write_socket(BIO* bio, const char* bytes, int size) {
  const int fd = static_cast<TlsSession*>(BIO_get_data(bio))->fd_;
  const int moved = static_cast<int>(::send(fd, bytes, size, MSG_DONTWAIT | MSG_NOSIGNAL));
  BIO_clear_retry_flags(bio);
  if (moved < 0 && BIO_sock_should_retry(moved) != 0) BIO_set_retry_write(bio);
  return moved;
}

TlsSession::Handshake TlsSession::shake_hands(short* events) {
  ERR_clear_error();
  const int returned = SSL_do_handshake(ssl_.get());
  usable_ = returned == 1;
  if (usable_) return Handshake::kDone;
  const Transfer transfer = result(returned, 0);
  if (transfer.status == Transfer::Status::kTimeout) {
    *events = transfer.events;
    return Handshake::kWaits;
  }
  const bool plain = ERR_GET_REASON(ERR_peek_error()) == SSL_R_HTTP_REQUEST;
  return plain ? Handshake::kPlainHttp : Handshake::kFailed;
}

Transfer TlsSession::receive(char* to, std::size_t size, bool wait) {
  ERR_clear_error();
  std::size_t moved = 0;
  wait_ = wait;
  const int returned = SSL_read_ex(ssl_.get(), to, size, &moved);
  wait_ = false;
  return result(returned, moved);
}

Transfer TlsSession::send(std::string_view bytes) {
  ERR_clear_error();
  std::size_t moved = 0;
  const int returned = SSL_write_ex(ssl_.get(), bytes.data(), bytes.size(), &moved);
  return result(returned, moved);
}

void TlsSession::say_goodbye() {
  if (!usable_) return;
  usable_ = false;
  ERR_clear_error();
  SSL_shutdown(ssl_.get());
}

Transfer TlsSession::result(int returned, std::size_t size) {
  if (returned == 1) return {Transfer::Status::kOk, size, 0};
  switch (SSL_get_error(ssl_.get(), returned)) {
    case SSL_ERROR_WANT_READ:
      return {Transfer::Status::kTimeout, 0, POLLIN};
    case SSL_ERROR_WANT_WRITE:
      return {Transfer::Status::kTimeout, 0, POLLOUT};
    case SSL_ERROR_ZERO_RETURN:
      return {};
    default:  // OpenSSL allows no further call
      usable_ = false;
      return {};
  }
}

void TlsSession::count_message(int sent, int /*version*/, int type, const void* /*bytes*/,
                               std::size_t /*size*/, SSL* /*ssl*/, void* session) {
  auto* const self = static_cast<TlsSession*>(session);
  if (sent == 0 && type == SSL3_RT_HANDSHAKE && ++self->messages_ > kMostMessages)
    shutdown(self->fd_, SHUT_RDWR);
}

}  // namespace writ
