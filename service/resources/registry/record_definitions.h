#pragma once

#include <string>
#include <vector>

#include "events/log/cache/state_reader.h"
#include "events/log/write/sequencer.h"
#include "service/resources/definitions.h"

namespace writ {

/// Records the definitions that this program serves in the log, and returns them together with the
/// log's other types. New definitions are always recorded. A changed one is recorded only with
/// `apply`, after the rows of its new indexes were built; others can work meanwhile. If it is
/// killed before the end, nothing has changed. Without `apply`, and for a change that would break
/// stored objects, throws StartError that says what differs and what to do. `reason` is the
/// operator's, for the log. Throws what the sequencer, the reader and IndexBuild throw.
Definitions record_definitions(Sequencer& sequencer, StateReader& events,
                               const std::string& conninfo, std::vector<Definition> definitions,
                               bool apply, const std::string& reason = "");

}  // namespace writ
