#pragma once

#include <string>
#include <vector>

#include "service/webhooks/webhook.h"

namespace writ {

/// Reads the file of `--webhooks`. Throws client::UsageError with the line, and never repeats a
/// secret or URL.
std::vector<Webhook> load_webhooks(const std::string& file);

}  // namespace writ
