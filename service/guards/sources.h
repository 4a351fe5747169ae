#pragma once

#include "events/database/connection_pool.h"
#include "events/log/write/sequencer.h"
#include "projections/settings/reader.h"
#include "service/access/file_recorder.h"

namespace writ {

/// What the APIs of guards and proposals need; all must outlive them.
struct GuardSources {
  Sequencer& sequencer;
  SettingsReader& reader;
  ConnectionPool& tables;
  ConnectionPool& past;
  const TokenFileRecorder& token_file;
};

}  // namespace writ
