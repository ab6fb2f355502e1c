#include "crmd/admin/cli/check/fixes.h"
#include "crmd/admin/cli/check/rules.h"
#include "lib/base/strings.h"
#include "lib/model/records.h"
#include "lib/model/scalars.h"
#include "policy/status/queries.h"
#include "policy/view/last_drill.h"

namespace systole::crmd::check_command {

Findings find_missing_notifications(const Facts& facts) {
  Findings findings;
  for (const policy::RscId id : facts.primitives) {
    const policy::Resource& resource = facts.status.resource(id);
    const ocf::Metadata* metadata = facts.metadata(resource);
    const auto owner = policy::clone_of(facts.status, id);
    // Pacemaker's sample agent lists the action, but does not need it.
    if (!owner || metadata == nullptr || metadata->action("notify") == nullptr ||
        resource.agent.type == "Stateful") {
      continue;
    }
    const policy::Resource& clone = facts.status.resource(*owner);
    if (!clone.clone.promotable || clone.clone.notify) continue;
    // DRBD's agent does without them if it is told to.
    const auto parameters = policy::parameters_on(facts.status, id, std::nullopt);
    if (model::is_true(parameters.value_or("ignore_missing_notifications", "false"))) continue;
    findings.push_back(
        {.subject = std::string(clone.id),
         .problem = base::cat(ocf::to_string(agent_name(resource)), " expects notifications, but ",
                              clone.id, " lacks notify=true."),
         .consequence = "A standby may never learn which node is promoted, and then has no data.",
         .fix = "Turn them on, and restart the standbys.",
         .commands = {set_parameter(clone.id, "notify", "true")}});
  }
  return findings;
}

Findings find_failed_drill(const Facts& facts) {
  const auto drill = policy::view::find_last_drill(facts.snapshot());
  if (!drill || drill->result != model::kDrillFailed) return {};
  return {{.subject = "",
           .problem = base::cat("The last drill has failed: ", drill->summary, "."),
           .consequence = "A real failover would probably fail in the same way.",
           .fix = "Repair the cause, and repeat the drill."}};
}

}  // namespace systole::crmd::check_command
