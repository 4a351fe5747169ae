#pragma once

#include <chrono>
#include <string>

#include "service/outbound/http_client.h"
#include "service/webhooks/webhook.h"

namespace writ {

/// The JSON body for a change. It names settings but has no values: erasure could not recall them.
std::string webhook_body(const Webhook& webhook, const audit::v1::Change& change);

/// One delivery attempt, signed as Standard Webhooks 1.0 specifies.
OutboundRequest webhook_request(const Webhook& webhook, const std::string& id,
                                const std::string& body, std::chrono::system_clock::time_point now);

}  // namespace writ
