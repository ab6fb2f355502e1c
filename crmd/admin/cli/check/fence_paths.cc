#include "crmd/admin/cli/check/fence_paths.h"

#include <algorithm>

#include "crmd/admin/cli/check/fixes.h"
#include "crmd/facts/fencing_status.h"
#include "fencing/core/profile.h"
#include "fencing/core/watchdog.h"
#include "lib/base/strings.h"

namespace systole::crmd::check_command {

std::vector<FenceRoute> fence_routes(const Facts& facts, const std::string& target) {
  return facts.fencing.routes(target, facts::single_failure(facts.corosync));
}

std::vector<std::string> fence_targets(const Facts& facts) {
  return facts::fence_targets(facts.status);
}

base::WatchdogTimeout watchdog_property(const Facts& facts) {
  return base::parse_watchdog_timeout(
      facts.properties.value_or(property_spelling(facts, "stonith-watchdog-timeout"), ""));
}

bool wants_watchdog(const Facts& facts) {
  return facts.status.options.fencing_enabled && facts.fencing.watchdog() != facts::Watchdog::kOff;
}

Milliseconds watchdog_wait(const Facts& facts) {
  Milliseconds sync_timeout{};
  if (facts.corosync && facts.corosync->device) sync_timeout = facts.corosync->device->sync_timeout;
  return fencing::time_until_reset(watchdog_property(facts),
                                   facts.sbd.value_or(facts::SbdSettings()).watchdog_timeout,
                                   sync_timeout);
}

Milliseconds duration_parameter(const fencing::Device& device, std::string_view name) {
  return base::parse_duration(device.parameter(name)).value_or(Milliseconds::zero());
}

Milliseconds priority_delay(const Facts& facts) {
  const bool has_priorities =
      std::any_of(facts.primitives.begin(), facts.primitives.end(), [&](policy::RscId id) {
        const policy::Resource& resource = facts.status.resource(id);
        return !resource.is_fence_device() && resource.priority != base::Score();
      });
  return Milliseconds(has_priorities ? facts.status.options.priority_fencing_delay_ms : 0);
}

fencing::Action fence_action(const Facts& facts, const fencing::Device& device) {
  return device.effective_action(facts.status.options.fence_with_off ? fencing::Action::kOff
                                                                     : fencing::Action::kReboot);
}

Milliseconds fence_timeout(const Facts& facts, const fencing::Device& device) {
  const auto property = base::parse_duration(facts.status.options.fencing_timeout);
  return fencing::power_timeout(device, fence_action(facts, device),
                                property.value_or(Milliseconds(60000)));
}

bool is_sbd_device(const fencing::Device& device) {
  return device.agent == "fence_sbd" || device.agent == "external/sbd";
}

Milliseconds sbd_msgwait(const Facts& facts) {
  Milliseconds longest{};
  if (!facts.sbd) return longest;
  for (const auto& header : facts.sbd->headers) longest = std::max(longest, header.msgwait);
  return longest;
}

}  // namespace systole::crmd::check_command
