#include "service/rpc/context.h"

#include <algorithm>
#include <string_view>

#include "service/rpc/error.h"

namespace writ {
namespace {

constexpr std::size_t kLongestWarning = 1024;
// Together they fit the 4 KiB that nginx allows for response headers by default.
constexpr std::ptrdiff_t kMaxWarnings = 8;
constexpr std::size_t kMaxWarningBytes = 300;

/// The start of a client's text, with only characters that are allowed in a quoted string.
std::string quotable(std::string_view text, std::size_t max_bytes) {
  std::string out(text.substr(0, max_bytes));
  for (char& c : out)
    if (c < 0x20 || c >= 0x7f || c == '"' || c == '\\') c = '?';
  return out;
}

}  // namespace

void AnswerNotes::warn_ignored(const std::string& field) {
  if (!warnings.empty()) warnings.append(", ");
  warnings.append(field);
}

std::string AnswerNotes::warning_header() const {
  if (warnings.empty()) return "";
  return "299 writ \"fields ignored: " + quotable(warnings, kLongestWarning) + "\"";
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

void RequestContext::warn(const std::string& text) const {
  if (notes == nullptr) return;
  Metadata& headers = notes->headers;
  Metadata::value_type header{"Warning", "299 - \"" + quotable(text, kMaxWarningBytes) + "\""};
  if (std::ranges::count(headers, header.first, &Metadata::value_type::first) < kMaxWarnings &&
      std::ranges::find(headers, header) == headers.end())
    headers.push_back(std::move(header));
}

void RequestContext::set_log_key(std::string key) const {
  if (notes != nullptr) notes->log_key = std::move(key);
}

}  // namespace writ
