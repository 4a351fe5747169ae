#include "service/app/kinds.h"
#include "service/access/events.h"
#include "service/access/kind.h"

#include "events/log/integrity/erasure.h"
#include "events/log/log_events.h"
#include "projections/policies/table.h"
#include "projections/settings/guards.h"
#include "service/admin/shared_config.h"
#include "service/guards/expiry.h"
#include "service/guards/proposal_decision.h"
#include "service/resources/types.h"
#include "service/resources/write/kind.h"
#include "service/settings/write_decision.h"

namespace writ {
namespace {

std::vector<Definition>& custom_types() {
  static std::vector<Definition> types;
  return types;
}

}  // namespace

void set_custom_types(std::vector<Definition> types) {
  for (Definition& type : types)
    if (type.declaration.is_null()) complete(&type);
  custom_types() = std::move(types);
}

std::vector<Definition> compiled_types() {
  std::vector<Definition> types = types_in_code();
  types.insert(types.end(), custom_types().begin(), custom_types().end());
  return types;
}

const std::vector<StreamKind>& stream_kinds() {
  static const std::vector<StreamKind> kinds = {
      settings_kind(),
      resource_kind(compiled_types()),
      definition_kind(),
      log_kind(),
      config_kind(),
      following_proposals(erasure_kind()),
      proposal_kind(),
      access_kind(),
      expiry_kind(),
      policy_streams({principal_family(), restore_family(), guard_family(), protected_family(),
                      proposal_family()}),
  };
  return kinds;
}

}  // namespace writ
