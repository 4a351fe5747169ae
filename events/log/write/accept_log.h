#pragma once

#include <string>
#include "events/log/write/sequencer.h"
#include "events/proof/checkpoint_signer.h"

namespace writ {

/// The result of accept_log.
struct LogAcceptance {
  std::string why;    ///< What was wrong; "" when nothing was, and nothing was done.
  Position position;  ///< Of the event that records it.
};

/// Accepts a log that does not continue the last checkpoint: records that as an event and signs a
/// new checkpoint. `sequencer` has the log's kind besides all kinds with read models, and no
/// checkpoint to compare with.
LogAcceptance accept_log(Connection& connection, Sequencer& sequencer, CheckpointSigner& signer,
                         const std::string& actor, const std::string& reason);

/// Its two steps: why the log does not continue the signer's last checkpoint, or ""; and recording
/// the loss. `signer` may be null there.
std::string trouble_with_signer(Connection& connection, const TreeHead& head,
                                const CheckpointSigner& signer);
Position start_timeline(Connection& connection, Sequencer& sequencer, CheckpointSigner* signer,
                        const std::string& actor, const std::string& reason);

}  // namespace writ
