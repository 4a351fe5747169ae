#include "service/settings/record_response.h"

#include <boost/test/unit_test.hpp>

#include "flyteidl2/settings/settings_service.pb.h"

namespace writ {

BOOST_AUTO_TEST_CASE(a_spliced_response_has_the_bytes_of_an_encoded_one) {
  for (const Codec codec : {Codec::kJson, Codec::kProto})
    for (const std::size_t size : {0, 1, 127, 128, 20'000}) {
      flyteidl2::settings::UpdateSettingsResponse response;
      auto& record = *response.mutable_settingsrecord();
      record.mutable_key()->set_org(std::string(size, '"'));
      auto& settings = *record.mutable_settings();
      if (size > 0) settings.mutable_pod_template_name()->set_string_value(std::string(size, 'x'));
      record.set_version(size);
      BOOST_TEST(record_response(codec, record.key(), encode_message(codec, settings), size) ==
                 encode_message(codec, response));
    }
}

}  // namespace writ
