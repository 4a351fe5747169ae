#pragma once

#include <string>
#include "events/log/write/sequencer.h"
#include "service/rpc/context.h"
#include "service/settings/write_decision.h"

namespace writ {

/// Sends a validated command through the sequencer with the caller as its actor. `fingerprint` is
/// only called when the caller has sent an idempotency key. Throws ConnectError when it is
/// rejected, and what Sequencer::submit throws.
Accepted submit_settings(Sequencer& sequencer, const RequestContext& context,
                         SettingsCommand settings, std::string fingerprint);

/// Finds out whether submit_settings would be refused now, without checking the reason. Writes
/// nothing. Throws the same.
void check_settings(Sequencer& sequencer, const RequestContext& context, SettingsCommand settings);

}  // namespace writ
