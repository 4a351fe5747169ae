#pragma once

#include "events/database/connection_pool.h"
#include "events/log/sequencer.h"
#include "flyteidl2/settings/settings_service.pb.h"
#include "projections/settings/chain_cache.h"
#include "projections/settings/reader.h"
#include "service/rpc/context.h"
#include "service/rpc/router.h"
#include "writ/settings/v1/scopes.pb.h"

namespace writ {

/// `flyteidl2.settings.SettingsService`: effective settings, records for editing, and the two
/// writes. Its methods throw ConnectError for a refused request, and what the sequencer and the
/// pool throw. Safe to call from any thread.
class SettingsService {
 public:
  /// `pool` lists the scopes below one.
  SettingsService(Sequencer& sequencer, SettingsReader& reader, ConnectionPool& pool)
      : sequencer_(sequencer), reader_(reader), pool_(pool) {}

  flyteidl2::settings::GetSettingsResponse get_settings(
      const RequestContext& context, const flyteidl2::settings::GetSettingsRequest& request);
  flyteidl2::settings::GetSettingsForEditResponse get_settings_for_edit(
      const RequestContext& context, const flyteidl2::settings::GetSettingsForEditRequest& request);
  flyteidl2::settings::CreateSettingsResponse create_settings(
      const RequestContext& context, const flyteidl2::settings::CreateSettingsRequest& request);
  flyteidl2::settings::UpdateSettingsResponse update_settings(
      const RequestContext& context, const flyteidl2::settings::UpdateSettingsRequest& request);

  /// `writ.settings.v1.ScopeService/PreviewChange`.
  settings::v1::PreviewChangeResponse preview_change(
      const RequestContext& context, const settings::v1::PreviewChangeRequest& request);

  /// Forgets everything that was read, see SettingsReader.
  void forget() { merged_.forget(); }

 private:
  Sequencer& sequencer_;
  SettingsReader& reader_;
  ConnectionPool& pool_;
  ChainCache<const flyteidl2::settings::Settings> merged_;
};

/// Serves its methods. `service` must outlive the router.
void register_settings_service(Router& router, SettingsService& service);

}  // namespace writ
