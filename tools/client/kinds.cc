#include "tools/client/kinds.h"

#include "events/log/erasure.h"
#include "events/log/log_events.h"
#include "service/resources/kind.h"
#include "service/resources/types.h"
#include "service/settings/write_decision.h"

namespace writ {

const std::vector<StreamKind>& stream_kinds() {
  static const std::vector<StreamKind> kinds = {
      settings_kind(), resource_kind(types_in_code()), definition_kind(), log_kind(),
      erasure_kind(),
  };
  return kinds;
}

}  // namespace writ
