#include "service/settings/record_response.h"

#include <google/protobuf/unknown_field_set.h>

#include "flyteidl2/settings/settings_service.pb.h"

namespace writ {

std::string record_response(Codec codec, const flyteidl2::settings::SettingsKey& key,
                            const std::string& settings, std::uint64_t version) {
  const std::string encoded_key = encode_message(codec, key);
  std::string out;
  if (codec == Codec::kJson) {
    out.reserve(encoded_key.size() + settings.size() + 80);
    out.append(R"({"settingsRecord":{"key":)").append(encoded_key);
    out.append(R"(,"settings":)").append(settings);
    if (version != 0) out.append(R"(,"version":")").append(std::to_string(version)).append("\"");
    out.append("}}");
    return out;
  }
  using flyteidl2::settings::GetSettingsResponse, flyteidl2::settings::SettingsRecord;
  google::protobuf::UnknownFieldSet record, response;
  record.AddLengthDelimited(SettingsRecord::kKeyFieldNumber, encoded_key);
  record.AddLengthDelimited(SettingsRecord::kSettingsFieldNumber, settings);
  if (version != 0) record.AddVarint(SettingsRecord::kVersionFieldNumber, version);
  record.SerializeToString(
      response.AddLengthDelimited(GetSettingsResponse::kSettingsRecordFieldNumber));
  response.SerializeToString(&out);
  return out;
}

}  // namespace writ
