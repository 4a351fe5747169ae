#include "service/http/message/error.h"

#include <rapidjson/stringbuffer.h>
#include <rapidjson/writer.h>

#include <array>
#include <ctime>

namespace writ {
namespace {

std::string_view code_for(int status) {
  switch (status) {
    case 408:
      return "deadline_exceeded";
    case 413:
    case 414:
    case 431:
      return "resource_exhausted";
    case 417:
    case 501:
    case 505:
      return "unimplemented";
    case 500:
      return "internal";
    case 503:
      return "unavailable";
    default:
      return "invalid_argument";
  }
}

}  // namespace

void fill_error(int status, std::string_view message, HttpResponse& response) {
  const std::string_view code = code_for(status);
  rapidjson::StringBuffer buffer;
  rapidjson::Writer<rapidjson::StringBuffer> json(buffer);
  json.StartObject();
  json.Key("code");
  json.String(code.data(), static_cast<rapidjson::SizeType>(code.size()));
  json.Key("message");
  json.String(message.data(), static_cast<rapidjson::SizeType>(message.size()));
  json.EndObject();
  response.status = status;
  response.content_type = "application/json";
  response.body.assign(buffer.GetString(), buffer.GetSize());
  response.record.code = code;
}

const std::string& date_text() {
  thread_local std::time_t made = 0;
  thread_local std::string text;
  const std::time_t now = std::time(nullptr);
  if (now != made) {
    std::tm utc{};
    gmtime_r(&now, &utc);
    std::array<char, 32> buffer{};
    const std::size_t size =
        std::strftime(buffer.data(), buffer.size(), "%a, %d %b %Y %H:%M:%S GMT", &utc);
    text.assign(buffer.data(), size);
    made = now;
  }
  return text;
}

}  // namespace writ
