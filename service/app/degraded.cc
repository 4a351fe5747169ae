#include "service/app/degraded.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "events/database/migrator.h"
#include "events/log/cache/stale_reads.h"

namespace writ {
namespace {

constexpr std::string_view kStaleMethods[] = {
    "/flyteidl2.settings.SettingsService/GetSettings",
    "/writ.apply.v1.ApplyService/ApplyRun",
    "/writ.guard.v1.GuardService/Resolve",
};

constexpr char kLostEventsWarning[] =
    "299 - \"the database has lost acknowledged changes, so this may be out of date; an operator "
    "must restore them or run `writ accept-log`\"";

}  // namespace

void handle_degraded(const Router& router, const Sequencer& sequencer,
                     std::chrono::seconds stale_reads, const HttpRequest& request,
                     HttpResponse& response) {
  std::optional<StaleReads> stale;
  if (stale_reads.count() > 0 &&
      std::ranges::count(kStaleMethods, std::string_view(request.head.path)) > 0)
    stale.emplace(stale_reads);
  // A stream sends its headers early, and a read may be the first to find the loss.
  const bool known_loss = sequencer.lost_events();
  if (known_loss) response.set_header("Warning", kLostEventsWarning);
  router.handle(request, response);
  if (!known_loss && sequencer.lost_events()) response.set_header("Warning", kLostEventsWarning);
  if (!stale || !stale->age) return;
  const std::string age = std::to_string(stale->age->count());
  response.set_header("Writ-Stale-Seconds", age);
  response.set_header(
      "Warning", "299 - \"the database is unavailable; these cached settings were current " + age +
                     " s ago\"");
}

RouterOptions fenced(RouterOptions options, const Sequencer& sequencer) {
  options.identify = [identify = std::move(options.identify),
                      &sequencer](const HttpRequest& request) {
    if (sequencer.too_old())
      throw ConnectError(Code::kUnavailable,
                         std::string("writing is stopped: ") + kNeedsNewerProgram);
    return identify(request);
  };
  return options;
}

}  // namespace writ
