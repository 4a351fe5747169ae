#pragma once

#include <map>
#include <string>

#include "events/log/sequencer.h"
#include "events/log/stream_kind.h"
#include "events/proof/checkpoint_signer.h"

namespace writ {

/// Events about the log itself. No read model is folded from them.
inline constexpr char kLogKind[] = "log";
inline constexpr char kLogStream[] = "log";
/// An operator accepted a log that does not continue the last checkpoint. Its detail names both.
/// frozen
inline constexpr char kLogAccepted[] = "log.accepted";  // frozen

/// An event of the log's own stream; the body of this kind's commands.
struct LogEvent {
  std::string type;
  std::map<std::string, std::string> detail;
};

/// Appends what it is given.
StreamKind log_kind();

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

}  // namespace writ
