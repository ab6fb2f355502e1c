#include "crmd/facts/contradictions.h"

#include <algorithm>
#include <map>

#include "crmd/facts/order_cycles.h"
#include "crmd/health/contradictions.h"
#include "lib/base/shell_quote.h"
#include "lib/base/strings.h"
#include "lib/model/agent_traits.h"
#include "lib/model/readiness.h"
#include "lib/ocf/unit_name.h"
#include "policy/status/queries.h"

namespace systole::crmd::facts {
namespace {

using base::cat;
using policy::RscId;
using policy::view::Finding;

std::string top_name(const policy::Status& status, RscId id) {
  return std::string(status.resource(policy::top_of(status, id, true)).id);
}

Finding finding_of_cycle(const OrderCycle& cycle) {
  const std::vector<std::string> ids(cycle.constraints.begin(), cycle.constraints.end());
  Finding finding{.rule = std::string(health::kOrderCycleRule), .subject = ids.front()};
  if (ids.size() > 1) {
    finding.text = cat("the order constraints ", base::join(ids, ", "),
                       " form a cycle, so delete or reverse one of them");
    return finding;
  }
  finding.text = cat("the order constraint ", ids.front(), " makes it wait for itself");
  finding.repair = cat("cibadmin --delete --xml-text ",
                       base::shell_quote(cat("<rsc_order id=\"", ids.front(), "\"/>")));
  return finding;
}

void add_order_cycle(const policy::Status& status, policy::view::View& view) {
  const std::optional<OrderCycle> cycle = find_order_cycle(status);
  if (!cycle) return;
  Finding finding = finding_of_cycle(*cycle);
  if (model::is_accepted(view.accepted, finding.rule, finding.subject)) return;
  for (const RscId id : cycle->resources) {
    const auto shown =
        std::ranges::find(view.resources, status.resource(id).id, &policy::view::Resource::id);
    if (shown == view.resources.end() || !shown->should_run()) continue;
    finding.service = shown->id;
    view.findings.push_back(finding);
    if (!shown->service || !view.services[*shown->service].standby) continue;
    view.services[*shown->service].standby = policy::view::Readiness::kNotReady;
    view.services[*shown->service].standby_reason.clear();
  }
}

/// The name of the resource's unit, or its address. Empty if it has neither.
std::string managed_thing(const policy::Status& status, RscId id) {
  const model::Agent& agent = status.resource(id).agent;
  if (agent.standard == "systemd" || agent.standard == "service" || agent.standard == "lsb")
    return ocf::unit_name(agent.type);
  const model::AgentTraits traits = model::traits_of(agent);
  if (!traits.is(model::AgentRole::kAddress)) return "";
  return std::string(policy::parameters_on(status, id, std::nullopt).value_or(traits.identity, ""));
}

/// Two resources may share a unit if neither is ever probed where the other runs. Two members of
/// one group may too, because they stop together.
bool disturbs(const policy::Status& status, RscId intruder, RscId running) {
  return policy::top_of(status, intruder, true) != policy::top_of(status, running, true) &&
         std::ranges::any_of(status.resource(intruder).history, [&](const auto& link) {
           return policy::is_active_on(status.resource(running), link.node);
         });
}

void add_duplicates(const policy::Status& status, policy::view::View& view) {
  std::map<std::string, std::vector<RscId>> managers;
  for (std::uint32_t i = 0; i < status.resources.size(); ++i) {
    const policy::Resource& each = status.resources[i];
    if (each.is_primitive() && each.managed && !each.removed && !each.history.empty())
      managers[managed_thing(status, RscId(i))].emplace_back(i);
  }
  managers.erase("");
  for (const auto& [thing, ids] : managers) {
    if (model::is_accepted(view.accepted, health::kManagedTwiceRule, thing)) continue;
    for (const RscId running : ids) {
      const auto intruder =
          std::ranges::find_if(ids, [&](RscId each) { return disturbs(status, each, running); });
      if (intruder == ids.end()) continue;
      view.findings.push_back(
          {.service = top_name(status, running),
           .rule = std::string(health::kManagedTwiceRule),
           .subject = thing,
           .text = cat(status.resource(running).base_id, " and ",
                       status.resource(*intruder).base_id, " both manage ", thing)});
      break;
    }
  }
}

}  // namespace

void add_contradictions(const policy::Status& status, policy::view::View& view) {
  add_order_cycle(status, view);
  add_duplicates(status, view);
}

}  // namespace systole::crmd::facts
