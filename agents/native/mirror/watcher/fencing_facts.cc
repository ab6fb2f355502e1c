#include "agents/native/mirror/watcher/fencing_facts.h"

#include <algorithm>

#include "fencing/core/profile.h"
#include "fencing/core/turns.h"
#include "fencing/shell/cib_reader.h"
#include "lib/cib/properties.h"
#include "lib/model/fence_method.h"

namespace systole::mirror {
namespace {

/// The CIB does not say how long Corosync tolerates silence, so even a quick device gets this long.
constexpr Seconds kShortestFencingTime{30};

Milliseconds duration_property(xml::Element cib, std::string_view name) {
  return base::parse_duration(cib::property_text(cib, name)).value_or({});
}

/// sbd uses storage too, but it resets the node.
bool leaves_node_running(const fencing::Device& device) {
  return model::fence_method(device.agent) == model::FenceMethod::kStorage &&
         !device.agent.ends_with("sbd");
}

Milliseconds time_to_fence(xml::Element cib, const fencing::Configuration& fencer,
                           const std::string& target) {
  const Milliseconds timeout = duration_property(cib, "stonith-timeout");
  const bool takes_turns = fencer.turn > Milliseconds();
  // The later turns belong to nodes that could not take a service over.
  const int last_turn = fencing::first_turn(fencing::Standing::kIdle, true);
  Milliseconds total = takes_turns ? fencer.schedule().begins(last_turn)
                                   : duration_property(cib, "priority-fencing-delay");
  for (const fencing::Device& device : fencer.devices) {
    if (!fencing::may_cover(device, target)) continue;
    total += std::max(fencing::power_timeout(device, fencing::Action::kReboot, timeout),
                      fencing::power_timeout(device, fencing::Action::kOff, timeout));
    if (!takes_turns) total += std::max(device.delay_base(target), device.delay_max());
  }
  // The watchdog's wait begins when the quorum is decided, which the timeout has to cover.
  if (fencer.watchdog_timeout != base::WatchdogTimeout()) {
    total += fencer.watchdog_timeout.fixed + timeout;
  }
  return total;
}

}  // namespace

FencingFacts read_fencing(xml::Element cib, const std::string& node, const std::string& peer) {
  FencingFacts facts{.kind = Fencing::kStopsNode, .time = kShortestFencingTime};
  for (const auto& [executor, target] : {std::pair(node, peer), std::pair(peer, node)}) {
    const fencing::Configuration fencer = fencing::read_configuration(cib, executor);
    facts.time =
        std::max(facts.time, std::chrono::ceil<Seconds>(time_to_fence(cib, fencer, target)));
    if (std::ranges::any_of(fencer.devices, leaves_node_running)) {
      facts.kind = Fencing::kLeavesNodeRunning;
    }
  }
  if (facts.kind == Fencing::kStopsNode && !cib::property_is_true(cib, "stonith-enabled")) {
    facts.kind = Fencing::kDisabled;
  }
  return facts;
}

}  // namespace systole::mirror
