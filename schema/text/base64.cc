#include "schema/text/base64.h"

#include <openssl/evp.h>

#include <algorithm>

namespace writ {

std::string encode_base64(std::string_view bytes) {
  std::string text((bytes.size() + 2) / 3 * 4, '\0');
  EVP_EncodeBlock(reinterpret_cast<unsigned char*>(text.data()),
                  reinterpret_cast<const unsigned char*>(bytes.data()),
                  static_cast<int>(bytes.size()));
  return text;
}

std::optional<std::string> decode_base64(std::string_view text) {
  std::string padded(text);
  std::ranges::replace(padded, '-', '+');
  std::ranges::replace(padded, '_', '/');
  if (!text.ends_with('=')) padded.resize((text.size() + 3) / 4 * 4, '=');
  if (padded.size() % 4 != 0) return std::nullopt;
  std::string bytes(padded.size() / 4 * 3, '\0');
  EVP_DecodeBlock(reinterpret_cast<unsigned char*>(bytes.data()),
                  reinterpret_cast<const unsigned char*>(padded.data()),
                  static_cast<int>(padded.size()));
  if (padded.ends_with('=')) bytes.resize(bytes.size() - (padded.ends_with("==") ? 2 : 1));
  // Catches OpenSSL's errors, and what it tolerates: white space, inner padding and stray bits.
  if (encode_base64(bytes) != padded) return std::nullopt;
  return bytes;
}

}  // namespace writ
