#include "service/rpc/context.h"

#include <string_view>

#include "service/rpc/error.h"

namespace writ {
namespace {

constexpr std::size_t kLongestWarning = 1024;

}  // namespace

void AnswerNotes::warn_ignored(const std::string& field) {
  if (!warnings.empty()) warnings.append(", ");
  warnings.append(field);
}

std::string AnswerNotes::warning_header() const {
  if (warnings.empty()) return "";
  std::string out = "299 writ \"fields ignored: ";
  for (const char c : std::string_view(warnings).substr(0, kLongestWarning)) {
    // The client's text, but only characters that are allowed in a quoted string.
    const bool plain = c >= 0x20 && c < 0x7f && c != '"' && c != '\\';
    out.push_back(plain ? c : '?');
  }
  return out.append("\"");
}

void RequestContext::check_deadline() const {
  if (Clock::now() >= deadline) {
    throw ConnectError(Code::kDeadlineExceeded, "the deadline has passed");
  }
}

void RequestContext::keep_going() const {
  check_deadline();
  if (book_memory) book_memory();
}

void RequestContext::warn_ignored(const std::string& field) const {
  if (notes != nullptr) notes->warn_ignored(field);
}

void RequestContext::set_log_key(std::string key) const {
  if (notes != nullptr) notes->log_key = std::move(key);
}

}  // namespace writ
