#include "tests/simulation/blueprint_xml.h"

#include <algorithm>
#include <set>
#include <utility>
#include <vector>

#include "lib/base/strings.h"

namespace systole::simulation {
namespace {

using base::cat;
using Form = Blueprint::Form;
using Kind = Blueprint::Kind;
using Tie = Blueprint::Tie;
using Pairs = std::vector<std::pair<std::string, std::string>>;

std::string set_xml(std::string_view element, const std::string& id, const Pairs& pairs) {
  if (pairs.empty()) return {};
  std::string out = cat("<", element, " id=\"", id, "\">");
  for (const auto& [name, value] : pairs) out += nvpair(id, name, value);
  return cat(out, "</", element, ">");
}

std::string monitor_xml(const std::string& id, std::string_view role,
                        std::chrono::seconds interval) {
  return cat("<op id=\"", id, "-monitor", role, "\" name=\"monitor\" timeout=\"15s\" interval=\"",
             interval.count(), "s\"", role.empty() ? "" : cat(" role=\"", role, "\""), "/>");
}

std::string id_in(const Blueprint::Resource& resource, const std::string& id, Naming naming) {
  return naming == Naming::kRenamed && id == resource.renamed ? cat(id, kRenamedSuffix) : id;
}

std::string primitive_xml(const Blueprint::Resource& resource, const std::string& id) {
  std::string_view agent = R"(provider="sim" type="Service")";
  Pairs meta;
  if (resource.is_address(id)) {
    agent = R"(provider="sim" type="ip")";
    meta.emplace_back("failure-timeout", resource.stateless ? "10s" : "60s");
  } else if (resource.is_check(id)) {
    agent = R"(provider="systole" type="url")";
    meta.emplace_back("container", resource.primitives.end()[-2]);
  }
  std::string out = cat("<primitive id=\"", id, "\" class=\"ocf\" ", agent, ">");
  if (resource.stateless) meta.emplace_back("stateless", "true");
  if (resource.migrates) meta.emplace_back("allow-migrate", "true");
  if (resource.runs_guest) meta.emplace_back("remote-node", kGuest);
  out += set_xml("meta_attributes", id + "-meta", meta);
  if (resource.load != 0) out += setting("utilization", id + "-load", "cpu", cat(resource.load));
  out += cat("<operations>", monitor_xml(id, "", kMonitorInterval));
  if (resource.kind == Kind::kPromotable) {
    out += monitor_xml(id, "Promoted", kPromotedMonitorInterval);
  }
  return out + "</operations></primitive>";
}

std::string resource_with(const Blueprint::Resource& resource, Naming naming,
                          std::string_view last_member) {
  std::string out;
  for (const std::string& id : resource.primitives) {
    out += primitive_xml(resource, id_in(resource, id, naming));
  }
  out += last_member;
  if (resource.has_group()) {
    out = cat("<group id=\"", resource.id, resource.is_clone() ? "-group" : "", "\">", out,
              "</group>");
  }
  if (!resource.is_clone()) return out;
  Pairs meta{{"clone-max", std::to_string(resource.copies)}};
  if (resource.kind == Kind::kPromotable) meta.emplace_back("promotable", "true");
  if (resource.notify) meta.emplace_back("notify", "true");
  if (resource.interleave) meta.emplace_back("interleave", "true");
  return cat("<clone id=\"", resource.id, "\">",
             set_xml("meta_attributes", resource.id + "-meta", meta), out, "</clone>");
}

std::string device_xml(const Blueprint& blueprint, std::string_view id, Random& random) {
  Pairs parameters{{"pcmk_host_list", base::join(blueprint.fenced_hosts(), " ")}};
  if (random.chance(25)) parameters.emplace_back("pcmk_delay_max", "3s");
  if (random.chance(25)) parameters.emplace_back("pcmk_delay_base", "node1:2s");
  Pairs meta;
  if (id == kSharedDevice && blueprint.has(Dimension::kUnfencing)) {
    parameters.emplace_back("devices", "0");
    meta.emplace_back("provides", "unfencing");
  }
  return cat("<primitive id=\"", id, "\" class=\"stonith\" type=\"fence_simulated\">",
             set_xml("meta_attributes", cat(id, "-meta"), meta),
             set_xml("instance_attributes", cat(id, "-parameters"), parameters), "</primitive>");
}

std::string services_xml(const Blueprint& blueprint) {
  const auto membership = std::ranges::find_if(blueprint.constraints, [](const auto& constraint) {
    return constraint.form == Form::kGroup && constraint.initial;
  });
  std::string out;
  for (std::size_t i = 0; i < blueprint.resources.size(); ++i) {
    const Blueprint::Resource& resource = blueprint.resources[i];
    if (membership == blueprint.constraints.end() || !membership->involves(i)) {
      if (resource.initial) out += resource_xml(resource);
    } else if (membership->primary == i) {
      out += resource_with(resource, Naming::kOriginal,
                           resource_xml(blueprint.resources[membership->dependent]));
    }
  }
  return out;
}

std::string resources_xml(const Blueprint& blueprint, Random& random) {
  std::string out = services_xml(blueprint);
  for (std::uint32_t i = 1; i <= blueprint.remotes; ++i) {
    const std::string id = cat("remote", i);
    out += cat("<primitive id=\"", id, "\" class=\"ocf\" provider=\"pacemaker\" type=\"remote\">",
               "<operations>", monitor_xml(id, "", kMonitorInterval), "</operations></primitive>");
  }
  if (blueprint.devices != Blueprint::Devices::kNone)
    out += device_xml(blueprint, kSharedDevice, random);
  if (blueprint.devices == Blueprint::Devices::kTopology) {
    out += device_xml(blueprint, kFirstSupply, random);
    out += device_xml(blueprint, kSecondSupply, random);
  }
  return cat("<resources>", out, rack_resources_xml(blueprint.rack), "</resources>");
}

std::string constraints_xml(const Blueprint& blueprint) {
  std::string out;
  std::set<std::string> written;
  for (const Blueprint::Constraint& constraint : blueprint.constraints) {
    if (!constraint.initial || constraint.form == Form::kGroup) continue;
    if (written.insert(constraint.id).second) out += constraint_xml(blueprint, constraint);
  }
  for (const Blueprint::Resource& resource : blueprint.resources) {
    if (resource.initial) out += own_constraints_xml(blueprint, resource);
  }
  return cat("<constraints>", out, rack_constraints_xml(blueprint.rack), "</constraints>");
}

std::string properties_xml(const Blueprint& blueprint, Random& random) {
  Pairs properties;
  if (blueprint.watchdogs) {
    properties.emplace_back("stonith-watchdog-timeout", cat(2 * kWatchdogTime.count(), "s"));
  }
  if (blueprint.only_warns) properties.emplace_back("interlock", "warn");
  if (blueprint.takes_turns) properties.emplace_back("two-node-fencing-delay", "15s");
  if (!blueprint.placement.empty())
    properties.emplace_back("placement-strategy", blueprint.placement);
  if (random.chance(25))
    properties.emplace_back("no-quorum-policy", random.one_of<std::string>({"freeze", "demote"}));
  if (random.chance(15)) properties.emplace_back("stonith-action", "off");
  if (random.chance(10)) properties.emplace_back("priority-fencing-delay", "3s");
  if (random.chance(15)) properties.emplace_back("fence-reaction", "panic");
  if (random.chance(30)) properties.emplace_back("start-failure-is-fatal", "false");
  return cat("<crm_config>", set_xml("cluster_property_set", "drawn", properties), "</crm_config>");
}

std::string defaults_xml(const Blueprint& blueprint, Random& random) {
  Pairs meta{{"resource-stickiness", random.one_of<std::string>({"0", "1", "100"})}};
  if (random.chance(30))
    meta.emplace_back("migration-threshold", random.one_of<std::string>({"1", "2"}));
  if (random.chance(30)) meta.emplace_back("priority", "1");
  if (blueprint.retries) meta.emplace_back("failure-policy", "retry");
  const Pairs timeout{{"timeout", cat(kOperationTimeout.count(), "s")}};
  return cat("<rsc_defaults>", set_xml("meta_attributes", "resource-defaults", meta),
             "</rsc_defaults><op_defaults>", set_xml("meta_attributes", "op-defaults", timeout),
             "</op_defaults>");
}

std::string topology_xml(const Blueprint& blueprint) {
  if (!blueprint.rack.empty())
    return in_section("fencing-topology", rack_levels_xml(blueprint.rack));
  if (blueprint.devices != Blueprint::Devices::kTopology) return {};
  const auto level = [](int index, std::string_view devices) {
    return cat("<fencing-level id=\"level", index, "\" target-pattern=\".*\" index=\"", index,
               "\" devices=\"", devices, "\"/>");
  };
  return cat("<fencing-topology>", level(1, kSharedDevice),
             level(2, cat(kFirstSupply, ",", kSecondSupply)), "</fencing-topology>");
}

std::string nodes_xml(const Blueprint& blueprint) {
  if (!blueprint.has(Dimension::kUtilization)) return {};
  std::string out;
  for (std::uint32_t i = 1; i <= blueprint.nodes; ++i) {
    out += capacity_xml(cat(i), cat("node", i), blueprint.capacity, cat("node", i, "-capacity"));
  }
  for (const std::string& name : blueprint.remote_names()) {
    out += capacity_xml(name, name, blueprint.capacity, cat(name, "-capacity"));
  }
  return in_section("nodes", out);
}

std::string sets_xml(const Blueprint& blueprint, const Blueprint::Constraint& constraint) {
  std::set<std::size_t> members;
  for (const Blueprint::Constraint& other : blueprint.constraints) {
    if (other.id == constraint.id) members.insert({other.primary, other.dependent});
  }
  std::vector<std::string> references;
  references.reserve(members.size());
  for (const std::size_t member : members) {
    references.push_back(with_id("resource_ref", blueprint.resources[member].id, ""));
  }
  if (constraint.form == Form::kSequence) {
    return with_id("resource_set", constraint.id + "-all", base::join(references, ""));
  }
  const auto unordered = [&](std::string_view name, std::string_view content) {
    return cat("<resource_set id=\"", constraint.id, name, "\" sequential=\"false\">", content,
               "</resource_set>");
  };
  references[constraint.form == Form::kManyFirst ? 0 : 2] += references[1];
  return unordered("-first", references[0]) + unordered("-then", references[2]);
}

}  // namespace

std::string configuration_xml(const Blueprint& blueprint, Random& random) {
  std::string out = properties_xml(blueprint, random);
  out += nodes_xml(blueprint);
  out += resources_xml(blueprint, random);
  out += constraints_xml(blueprint);
  out += defaults_xml(blueprint, random);
  return out + topology_xml(blueprint);
}

std::string resource_xml(const Blueprint::Resource& resource, Naming naming) {
  return resource_with(resource, naming, "");
}

std::string constraint_xml(const Blueprint& blueprint, const Blueprint::Constraint& constraint,
                           Naming naming) {
  const std::string score =
      cat(" score=\"", constraint.tie == Tie::kApart ? "-" : "", "INFINITY\"");
  if (constraint.form != Form::kPlain) {
    return cat("<", constraint.element(), " id=\"", constraint.id, "\"",
               constraint.is_order() ? "" : score, ">", sets_xml(blueprint, constraint), "</",
               constraint.element(), ">");
  }
  const auto name = [&](std::size_t index) {
    return id_in(blueprint.resources[index], blueprint.resources[index].id, naming);
  };
  const std::string dependent = name(constraint.dependent);
  const std::string primary = name(constraint.primary);
  if (constraint.is_order()) {
    return cat("<rsc_order id=\"", constraint.id, "\" first=\"", primary, "\" first-action=\"",
               constraint.tie == Tie::kAfter ? "start" : "promote", "\" then=\"", dependent,
               "\" then-action=\"start\"/>");
  }
  return cat("<rsc_colocation id=\"", constraint.id, "\" rsc=\"", dependent, "\" with-rsc=\"",
             primary, "\"", score,
             constraint.tie == Tie::kWithPromoted ? " with-rsc-role=\"Promoted\"" : "", "/>");
}

std::string own_constraints_xml(const Blueprint& blueprint, const Blueprint::Resource& resource) {
  std::string out = resource.wishes;
  if (resource.needs_ticket) {
    out += cat("<rsc_ticket id=\"", resource.id, "-ticket\" rsc=\"", resource.id, "\" ticket=\"",
               kTicket, "\" loss-policy=\"", blueprint.ticket_loss, "\"/>");
  }
  // The agents of simulated remote nodes cannot set promotion scores.
  if (resource.kind != Kind::kPromotable) return out;
  for (const std::string& host : blueprint.remote_names()) {
    out += location_xml(cat(resource.id, "-not-", host), resource, host, "-INFINITY");
  }
  return out;
}

std::string location_xml(const std::string& id, const Blueprint::Resource& resource,
                         const std::string& host, std::string_view score) {
  return cat("<rsc_location id=\"", id, "\" rsc=\"", resource.id, "\" node=\"", host, "\" score=\"",
             score, "\"/>");
}

std::string capacity_xml(std::string_view node, std::string_view name, int capacity,
                         std::string_view set) {
  return cat("<node id=\"", node, "\" uname=\"", name, "\"", node == name ? " type=\"remote\"" : "",
             ">", setting("utilization", set, "cpu", cat(capacity)), "</node>");
}

std::string nvpair(std::string_view set, std::string_view name, std::string_view value) {
  return cat("<nvpair id=\"", set, "-", name, "\" name=\"", name, "\" value=\"", value, "\"/>");
}

std::string setting(std::string_view element, std::string_view id, std::string_view name,
                    std::string_view value) {
  return with_id(element, id, nvpair(id, name, value));
}

std::string with_id(std::string_view element, std::string_view id, std::string_view content) {
  return cat("<", element, " id=\"", id, "\">", content, "</", element, ">");
}

std::string in_section(std::string_view section, std::string_view content) {
  return cat("<", section, ">", content, "</", section, ">");
}

std::string deletion(std::string_view element, std::string_view id) {
  return cat("<", element, " id=\"", id, "\" __delete__=\"1\"/>");
}

}  // namespace systole::simulation
