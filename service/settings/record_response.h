#pragma once

#include <cstdint>
#include <string>

#include "flyteidl2/settings/settings_definition.pb.h"
#include "service/rpc/codec.h"

namespace writ {

/// Encodes the response of GetSettings, CreateSettings or UpdateSettings around `settings`, which
/// is already in `codec`. The bytes are those of `encode_message`.
std::string record_response(Codec codec, const flyteidl2::settings::SettingsKey& key,
                            const std::string& settings, std::uint64_t version);

}  // namespace writ
