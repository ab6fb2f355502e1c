// systole mirror link.

#include "crmd/admin/mirrors/link.h"
#include "crmd/admin/cli/mirror/actions.h"
#include "crmd/admin/mirrors/configured.h"
#include "crmd/admin/mirrors/ends.h"
#include "crmd/survey/request.h"
#include "lib/base/strings.h"

namespace systole::crmd::mirror_command {

base::Result<int> choose_link(const Invocation& invocation) {
  const std::string& name = invocation.name;
  const auto mirror = mirrors::find_mirror(invocation.configuration, name);
  if (mirror && !mirror->is_native) {
    return {base::Errc::kUnsupported,
            base::cat(name, " has LINBIT's agent; first run: systole mirror convert ", name)};
  }
  const auto ends = mirror ? mirrors::open_ends(invocation.cluster, name) : mirror.error();
  if (!ends) return ends.error();
  const std::vector<machines::Machine*> nodes = {ends->front().node, ends->back().node};
  const auto link = mirrors::survey_link(
      {name, nodes, mirrors::links_between(nodes, invocation.cluster.settings().nodes),
       observer::read_cluster_facts(invocation.configuration).addresses});
  auto plan = link ? invocation.application.plan({}) : link.error();
  if (!plan) return plan.error();
  plan->warnings.push_back(mirrors::announce_link(*link));
  if (link->is_done()) return invocation.application.complete(*std::move(plan));
  const base::Result<void> open = mirrors::test_link(*link);
  auto steps = open ? mirrors::link_steps(*link) : open.error();
  if (!steps) return steps.error();
  if (!link->moves.empty()) {
    plan->warnings.emplace_back(
        "The copies connect again. Writes can be held for some seconds, and the service cannot "
        "fail "
        "over meanwhile.");
  }
  plan->has_work = true;
  plan->steps[change::Phase::kPreparation] = *std::move(steps);
  return invocation.application.complete(*std::move(plan), &invocation.runner);
}

}  // namespace systole::crmd::mirror_command
