#include "service/http/tls/tls_session.h"

#include <fcntl.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <poll.h>
#include <sys/socket.h>

#include <new>

namespace writ {
namespace {

// A handshake needs at most five records. More are changes of keys, which a client could send
// forever without a request.
constexpr int kMostMessages = 64;

}  // namespace

TlsSession::TlsSession(SSL_CTX& context, int fd) : ssl_(SSL_new(&context), &SSL_free), fd_(fd) {
  fcntl(fd, F_SETFL, O_NONBLOCK);
  if (!ssl_ || SSL_set_fd(ssl_.get(), fd) != 1) throw std::bad_alloc();
  SSL_set_accept_state(ssl_.get());
  SSL_set_msg_callback(ssl_.get(), &TlsSession::count_message);
  SSL_set_msg_callback_arg(ssl_.get(), this);
}

TlsSession::~TlsSession() = default;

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

Transfer TlsSession::receive(char* to, std::size_t size) {
  ERR_clear_error();
  std::size_t moved = 0;
  const int returned = SSL_read_ex(ssl_.get(), to, size, &moved);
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
