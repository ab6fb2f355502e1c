#include "fencing/core/fenced_boots.h"

#include <algorithm>

#include "fencing/core/attempts.h"
#include "fencing/core/profile.h"
#include "lib/base/strings.h"

namespace systole::fencing {

void note_fenced_boot(State& state, const Operation& operation) {
  const NodeNumber target = target_number(state, operation);
  const auto boot = state.watchdogs.incarnations.find(target);
  // The controller deals with a target that has never left. One that has returned meanwhile may
  // have named its new boot.
  if (!operation.plan || operation.entry.action == Action::kOn || operation.target_returned ||
      state.sync.members.contains(target) || boot == state.watchdogs.incarnations.end() ||
      boot->second.id.empty()) {
    return;
  }
  const auto cuts_power = [&](const Step& step) {
    const auto local = state.devices.find(step.device);
    return local != state.devices.end() && switches_power(local->second.device);
  };
  if (std::ranges::any_of(operation.plan->routes[operation.cursor.route].steps, cuts_power)) {
    state.member_watch.fenced_boots[target] = boot->second.id;
  }
}

void end_fenced_boots(Context& context, const std::set<NodeNumber>& joined) {
  for (const auto& [node, boot] : context.state.member_watch.fenced_boots) {
    if (joined.contains(node))
      context.emit(Multicast{EndMessage{.target = node, .incarnation = boot}});
  }
}

void compare_fenced_boot(Context& context, NodeNumber node, const Incarnation& incarnation) {
  auto& boots = context.state.member_watch.fenced_boots;
  const auto fenced = boots.find(node);
  if (fenced == boots.end()) return;
  if (fenced->second != incarnation.id) {
    boots.erase(fenced);
    return;
  }
  context.log(base::LogLevel::kCritical,
              base::cat(node_name(context.state, node).value_or("a node"),
                        " has returned without a new boot after it was fenced, and resets itself; "
                        "check its fence device and any shared data"));
}

}  // namespace systole::fencing
