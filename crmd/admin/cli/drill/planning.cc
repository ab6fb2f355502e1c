#include "crmd/admin/cli/drill/planning.h"

#include <algorithm>
#include <set>

#include "crmd/admin/change/editing.h"
#include "crmd/admin/change/operations.h"
#include "crmd/admin/change/subject.h"
#include "crmd/facts/fence_routes.h"
#include "crmd/prediction/new_outages.h"
#include "lib/base/strings.h"
#include "lib/cib/services.h"
#include "lib/text/time_text.h"

namespace systole::crmd::drill_command {
namespace {

/// They cut a node off its disks and leave it running, so it would not come back by itself.
constexpr std::string_view kAgentsWithoutReset = "fence_scsi fence_mpath";

std::string interruption_text(const change::Preview& preview) {
  if (!preview.interrupts()) return "No service is interrupted.";
  const auto length = predicted_interruption(preview);
  return length ? base::cat("Each interruption takes about ", text::duration_text(*length), ".")
                : "Each interruption lasts for a stop and a start.";
}

base::Result<std::vector<change::Subject>> movable_services(xml::Element configuration,
                                                            const policy::view::View& view,
                                                            const std::vector<std::string>& names) {
  std::vector<change::Subject> services;
  for (const std::string& name : names) {
    auto subject = change::find_subject(view, name);
    if (!subject) return subject.error();
    services.push_back(*std::move(subject));
  }
  for (const cib::ServiceElements& service : cib::find_services(configuration)) {
    if (!names.empty()) break;
    if (auto subject = change::find_subject(view, std::string(service.main.id())))
      services.push_back(*std::move(subject));
  }
  std::erase_if(services, [&](const change::Subject& each) {
    return (each.is_multiple && !each.is_promotable) ||
           change::nodes_of(view, each.top, each.is_promotable).size() != 1;
  });
  return services;
}

/// `planned` has the actions of earlier moves. Services that move together are rehearsed once.
base::Result<void> plan_move(const facts::Source& source, const change::Subject& service,
                             const std::string& node, std::set<std::vector<std::string>>& planned,
                             DrillPlan& plan) {
  const change::TemporaryLocation location = change::steer_towards(source, service, node);
  auto preview = change::make_preview({change::set_temporary({}, service.top, location), source});
  if (!preview) return preview.error();
  change::object_to_outages(preview->prediction, *preview);
  if (preview->refusal || !preview->objections.empty() ||
      !change::has_arrived(preview->prediction.after, service, location)) {
    plan.lines.push_back(
        base::cat(node, " cannot take ", service.top, " (see systole explain ", service.top, ")."));
  } else if (planned.insert(change::action_list(preview->prediction)).second) {
    plan.moves.push_back({service.top, node});
    plan.lines.push_back(
        base::cat("Move ", service.top, " to ", node, " and back. ", interruption_text(*preview)));
  }
  return {};
}

base::Result<void> plan_fencing(const facts::Source& source, const facts::FenceRoutes& fencing,
                                const std::string& node, DrillPlan& plan) {
  const std::vector<facts::FenceRoute> routes = fencing.routes(node);
  if (routes.empty()) {
    plan.objections.push_back(base::cat(node, " cannot be fenced: ", fencing.obstacle(node, {})));
    return {};
  }
  const auto resets = [](const fencing::Device* device) {
    return std::ranges::count(base::split(kAgentsWithoutReset, " "), device->agent) == 0;
  };
  if (std::ranges::none_of(routes.front(), resets)) {
    plan.objections.push_back(base::cat("the fence device of ", node, " does not restart it"));
  }
  const auto drain = [&](xml::Element configuration) {
    return drain_temporarily(configuration, node, {});
  };
  auto preview = change::make_preview({{.edit = drain}, source});
  if (!preview) return preview.error();
  preview->object(prediction::staying_on(preview->prediction.after, node));
  change::object_to_outages(preview->prediction, *preview);
  for (const std::string& clause : preview->objections) {
    plan.objections.push_back(base::cat("without ", node, ", ", clause));
  }
  plan.victims.push_back(node);
  const bool resets_itself = routes.front().front()->id == facts::kWitnessDevice;
  plan.uses_devices = plan.uses_devices || !resets_itself;
  plan.lines.push_back(base::cat("Drain ", node,
                                 resets_itself ? ", let it reset itself" : ", fence it",
                                 ", and wait until it has booted. ",
                                 preview->interrupts() ? interruption_text(*preview) : ""));
  return {};
}

}  // namespace

std::optional<base::Milliseconds> predicted_interruption(const change::Preview& preview) {
  std::optional<base::Milliseconds> longest;
  for (const std::optional<change::Downtime>& downtime : preview.downtimes) {
    if (downtime) longest = std::max(longest.value_or(downtime->length), downtime->length);
  }
  return longest;
}

base::Result<void> drain_temporarily(xml::Element configuration, const std::string& node,
                                     base::Milliseconds timeout) {
  const auto entry = change::node_entry(configuration, node);
  if (!entry) return entry.error();
  const std::string id = base::cat(model::kTemporaryPrefix, "standby");
  xml::Element set = change::append_with_id(*entry, change::kInstance, id);
  set.set_attribute("score", "INFINITY");
  xml::Element rule = change::append_with_id(set, "rule", id + "-rule");
  rule.set_attribute("score", "0");
  change::append_expiry(rule, timeout);
  xml::Element pair = change::append_with_id(set, "nvpair", id + "-value");
  pair.set_attribute("name", "standby");
  pair.set_attribute("value", "on");
  return {};
}

base::Result<DrillPlan> plan_moves(const facts::Source& source, const policy::view::View& view,
                                   const std::vector<std::string>& services) {
  const auto input = source.read_cib();
  if (!input) return input.error();
  const xml::Element configuration = input->document.root().first_child("configuration");
  const auto all = movable_services(configuration, view, {});
  const auto chosen = all ? movable_services(configuration, view, services) : all;
  if (!chosen) return chosen.error();
  DrillPlan plan{.addresses = find_addresses(configuration)};
  for (const change::Subject& service : *all) {
    plan.homes[service.top] = change::nodes_of(view, service.top, service.is_promotable).front();
  }
  std::set<std::vector<std::string>> planned;
  for (const change::Subject& service : *chosen) {
    for (const policy::view::Node& node : view.nodes) {
      if (node.state != policy::view::NodeState::kOnline ||
          node.kind == policy::NodeKind::kBundle || node.name == plan.homes[service.top]) {
        continue;
      }
      if (auto done = plan_move(source, service, node.name, planned, plan); !done)
        return done.error();
    }
  }
  return plan;
}

base::Result<void> plan_fencings(const facts::Source& source, const std::string& own_node,
                                 DrillPlan& plan) {
  const auto cib = source.read_cib();
  if (!cib) return cib.error();
  std::vector<std::string> names = facts::cluster_nodes(*cib->snapshot);
  if (names.size() < 2) plan.objections.emplace_back("a single node cannot be fenced by another");
  const facts::FenceRoutes fencing(cib->document.root(), names, source.sbd().value_or({}).value);
  std::stable_partition(names.begin(), names.end(),
                        [&](const std::string& name) { return name != own_node; });
  for (const std::string& name : names) {
    if (auto done = plan_fencing(source, fencing, name, plan); !done) return done;
  }
  plan.lines.emplace_back("Move each service back to where it runs now.");
  return {};
}

}  // namespace systole::crmd::drill_command
