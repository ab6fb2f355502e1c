#include <variant>

#include "crmd/admin/cli/check/fixes.h"
#include "crmd/admin/cli/check/rules.h"
#include "lib/base/shell_quote.h"
#include "lib/base/strings.h"
#include "lib/model/scalars.h"
#include "lib/ocf/unit_name.h"
#include "policy/status/queries.h"

namespace systole::crmd::check_command {
namespace {

using base::cat;

constexpr std::string_view kReloadCorosync = "corosync-cfgtool -R";
constexpr std::string_view kNotRecovered = "The cluster does not recover ";

/// Whether one of two nodes is left without quorum when the other fails.
bool lacks_two_node(const corosync_conf::Settings& corosync) {
  return corosync.nodes.size() == 2 && corosync.votequorum && !corosync.two_node &&
         !corosync.device && corosync.expected_votes > 1;
}

bool has_lifetime(const model::Rule& rule) {
  for (const model::Condition& condition : rule.conditions) {
    if (std::holds_alternative<model::DateExpression>(condition)) return true;
  }
  return false;
}

void find_unmanaged(const Facts& facts, const std::string& owner, const model::AttributeSets& sets,
                    Findings& findings) {
  for (const model::AttributeSet& set : sets) {
    // A rule makes it a planned window.
    if (set.rule) continue;
    for (const model::NameValue& pair : set.values) {
      const std::optional<bool> value = base::parse_bool(pair.value);
      if (!(pair.name == "maintenance" && value == true) &&
          !(pair.name == "is-managed" && value == false)) {
        continue;
      }
      findings.push_back(
          {.subject = owner,
           .problem = cat(owner, " has ", pair.name, "=", pair.value, "."),
           .consequence = cat(kNotRecovered, "the resources that this applies to when they fail."),
           .fix = "If the work is finished, remove the attribute.",
           .commands = {delete_pair(facts, set, pair.name)}});
    }
  }
}

Finding node_maintenance(const policy::Node& node) {
  Finding finding{.subject = std::string(node.name),
                  .problem = cat("The node ", node.name, " is in maintenance mode."),
                  .consequence = cat(kNotRecovered, "resources that fail on this node."),
                  .fix = "If the work is finished, end the maintenance."};
  const std::string name = base::shell_quote(node.name);
  const std::string command = cat("systole maintenance off ", name, " --yes --allow-interruption");
  finding.commands = {command};
  if (node.state == nullptr) return finding;
  for (const model::AttributeSet& set : node.state->attributes) {
    if (model::find_value(set.values, "maintenance") == nullptr) continue;
    finding.commands = {command, cat("crm_attribute --node ", name,
                                     " --name maintenance --delete --lifetime reboot")};
  }
  return finding;
}

}  // namespace

Findings find_ignored_quorum(const Facts& facts) {
  if (facts.status.options.no_quorum_policy != policy::NoQuorumPolicy::kIgnore) return {};
  const bool needs_two_node =
      facts.corosync ? lacks_two_node(*facts.corosync) : facts.fencing.fencers().size() == 2;
  return {{.subject = "",
           .problem = "no-quorum-policy is ignore.",
           .consequence = "A node that is cut off, or that boots without a network, fences the "
                          "healthy nodes and starts their resources.",
           .fix = needs_two_node ? "Make sure that corosync.conf has 'two_node: 1' or a quorum "
                                   "device, and then restore the default."
                                 : "Restore the default.",
           .commands = {set_property(facts, "no-quorum-policy", "stop")}}};
}

Findings find_unenforced_interlock(const Facts& facts) {
  if (!base::equal_ignoring_case(facts.properties.value_or("interlock", ""), "warn")) return {};
  return {{.subject = "",
           .problem = "The property interlock is warn.",
           .consequence = "The cluster can start a service that it knows may be running elsewhere.",
           .fix = "If the emergency is over, restore the default.",
           .commands = {set_property(facts, "interlock", "enforce")}}};
}

Findings find_two_nodes_without_quorum(const Facts& facts) {
  if (!facts.corosync || !lacks_two_node(*facts.corosync) ||
      facts.status.options.no_quorum_policy == policy::NoQuorumPolicy::kIgnore) {
    return {};
  }
  const corosync_conf::Settings& corosync = *facts.corosync;
  // These are deliberate ways to prefer one node.
  if (corosync.auto_tie_breaker || corosync.nodes[0].votes != corosync.nodes[1].votes) return {};
  return {{.subject = "",
           .problem = "Corosync has two nodes, but neither two_node nor a quorum device.",
           .consequence = "When either node fails, the other loses quorum and recovers nothing.",
           .fix = "Add 'two_node: 1' to the quorum section of corosync.conf on both nodes, and "
                  "reload it.",
           .commands = {std::string(kReloadCorosync)}}};
}

Findings find_single_link(const Facts& facts) {
  if (!facts.corosync || facts.corosync->nodes.size() < 2) return {};
  const bool knet = facts.corosync->transport == "knet";
  for (const corosync_conf::Node& node : facts.corosync->nodes) {
    if (knet && node.links.size() > 1) continue;
    std::string command = "systole cluster link add";
    for (const corosync_conf::Node& each : facts.corosync->nodes) {
      command += cat(" ", base::shell_quote(each.name), "=ADDRESS");
    }
    return {{.subject = "",
             .problem = "Corosync has only one link.",
             .consequence = "The failure of one cable or switch splits the cluster, and healthy "
                            "nodes are fenced.",
             .fix = cat(knet ? "Give every node an address in a second network."
                             : "Set 'transport: knet' in corosync.conf on all nodes, restart the "
                               "whole cluster, and give every node an address in a second network.",
                        " If the link is a bond over two switches, suppress this finding."),
             .commands = {command}}};
  }
  return {};
}

Findings find_leftover_constraints(const Facts& facts) {
  Findings findings;
  for (const model::Constraint& constraint : facts.snapshot().constraints) {
    const auto* location = std::get_if<model::LocationConstraint>(&constraint);
    if (location == nullptr || (location->rule && has_lifetime(*location->rule))) continue;
    const bool move = location->id.starts_with("cli-prefer-");
    if (!move && !location->id.starts_with("cli-ban-") &&
        !location->id.starts_with("cli-standby-")) {
      continue;
    }
    const std::string_view node = location->node.empty() ? "one node" : location->node;
    findings.push_back(
        {.subject = std::string(location->id),
         .problem = cat("The constraint ", location->id, " is left from a ", move ? "move" : "ban",
                        " of ", location->resource, "."),
         .consequence = move ? cat(location->resource, " moves back to ", node,
                                   " whenever that node returns, which interrupts it again.")
                             : cat(location->resource, " cannot fail over to ", node,
                                   ", even if no other node is left."),
         .fix = "Remove the constraint. A resource without stickiness may then move.",
         .commands = {delete_element("rsc_location", location->id)}});
  }
  return findings;
}

Findings find_enabled_units(const Facts& facts) {
  Findings findings;
  for (const policy::RscId id : facts.primitives) {
    const std::string resource(facts.status.resource(id).base_id);
    // Such a unit has a start condition, except on a remote node.
    const bool is_guarded =
        !policy::clone_of(facts.status, id) &&
        ocf::resolved_standard(agent_name(facts.status.resource(id))) == "systemd";
    const auto here = facts.enabled_units.find(resource);
    std::string node = is_guarded || here == facts.enabled_units.end() ? "" : "this node";
    for (const auto& [name, answers] : facts.standby) {
      if (is_guarded && !is_remote_node(facts, name)) continue;
      const auto report = answers.agents.find(resource);
      if (node.empty() && report != answers.agents.end() && report->second.is_enabled) node = name;
    }
    if (node.empty()) continue;
    const std::string unit = here == facts.enabled_units.end()
                                 ? ocf::unit_name(facts.status.resource(id).agent.type)
                                 : here->second;
    findings.push_back({.subject = resource,
                        .problem = cat("The cluster manages ", unit, " as ", resource, ", but ",
                                       node, " also starts it at boot."),
                        .consequence =
                            "After a boot the service runs outside the cluster's control, possibly "
                            "on two nodes at once.",
                        .fix = "Disable the unit on every node.",
                        .commands = {cat("systemctl disable ", base::shell_quote(unit))}});
  }
  return findings;
}

Findings find_disabled_cluster_units(const Facts& facts) {
  Findings findings;
  for (const auto& [node, answers] : facts.standby) {
    if (!answers.is_cluster_disabled) continue;
    findings.push_back(
        {.subject = node,
         .problem = cat("The cluster does not start when ", node, " boots."),
         .consequence = "After a fencing, a reboot or a power cut, the node runs no service until "
                        "somebody starts the cluster there.",
         .fix = cat("Enable the units on ", node, ", or suppress this finding if it is intended."),
         .commands = {"systemctl enable corosync pacemaker"}});
  }
  return findings;
}

Findings find_maintenance(const Facts& facts) {
  Findings findings;
  if (facts.status.options.maintenance_mode) {
    findings.push_back({.subject = "",
                        .problem = "The cluster is in maintenance mode.",
                        .consequence = cat(kNotRecovered, "any resource or node that fails."),
                        .fix = "If the work is finished, end the maintenance.",
                        .commands = {set_property(facts, "maintenance-mode", "false")}});
  }
  for (const policy::NodeId id : facts.status.node_order) {
    const policy::Node& node = facts.status.node(id);
    if (model::is_true(node.attributes.value_or("maintenance", ""))) {
      findings.push_back(node_maintenance(node));
    }
  }
  find_unmanaged(facts, "rsc_defaults", facts.snapshot().resource_defaults, findings);
  for (const model::ResourceConfig& resource : facts.snapshot().resources) {
    find_unmanaged(facts, std::string(resource.id), resource.meta, findings);
  }
  return findings;
}

}  // namespace systole::crmd::check_command
