#include "tests/simulation/blueprint.h"

#include <algorithm>
#include <initializer_list>
#include <set>
#include <utility>

#include "lib/base/strings.h"

namespace systole::simulation {
namespace {

using base::cat;
using Kind = Blueprint::Kind;
using Tie = Blueprint::Tie;
using Pairs = std::vector<std::pair<std::string, std::string>>;

template <typename T>
T pick(Random& random, std::initializer_list<T> choices) {
  return choices.begin()[random.next() % choices.size()];
}

/// Most clusters are small, and so are the cheapest runs.
std::uint32_t draw_nodes(const Options& options, Random& random) {
  if (options.quorum == QuorumMode::kTwoNode || options.quorum == QuorumMode::kTwoNodeNoWait) {
    return 2;
  }
  if (random.chance(3)) return static_cast<std::uint32_t>(random.between(6, 9));
  if (random.chance(15)) return pick(random, {4U, 4U, 5U});
  return options.watchdogs || random.chance(55) ? 3 : 2;
}

QuorumMode draw_quorum(const Options& options, std::uint32_t nodes, Random& random) {
  using enum QuorumMode;
  if (options.watchdogs) return kMajority;
  if (nodes == 2) {
    return pick(random, {kTwoNode, kTwoNode, kTwoNodeNoWait, kDevice, kDevice, kWeighted});
  }
  if (random.chance(60)) return kMajority;
  if (nodes % 2 == 0) return pick(random, {kTieBreaker, kLastManStanding, kDevice});
  return pick(random, {kWeighted, kLoweredVotes, kLastManStanding});
}

void draw_cluster(const Options& options, Random& random, Blueprint& out) {
  out.nodes = options.nodes.value_or(draw_nodes(options, random));
  out.quorum = options.quorum.value_or(draw_quorum(options, out.nodes, random));
  out.protocol =
      options.protocol.value_or(random.chance(8) ? Protocol::kMixed : Protocol::kCurrent);
  // A watchdog proves nothing where both sides of a split may have quorum.
  const bool one_quorum = out.quorum != QuorumMode::kTwoNode &&
                          out.quorum != QuorumMode::kTwoNodeNoWait &&
                          out.quorum != QuorumMode::kLoweredVotes;
  out.watchdogs = options.watchdogs || (one_quorum && random.chance(20));
  out.devices = random.chance(30) ? Blueprint::Devices::kTopology : Blueprint::Devices::kShared;
  const bool needs_device = options.remotes.value_or(0) > 0;
  if (out.watchdogs && !needs_device && (options.watchdogs || random.chance(60))) {
    out.devices = Blueprint::Devices::kNone;
  }
  const bool remotes = out.devices != Blueprint::Devices::kNone && random.chance(12);
  out.remotes = options.remotes.value_or(remotes ? pick(random, {1U, 1U, 2U}) : 0);
}

Blueprint::Resource draw_resource(const Blueprint& blueprint, Kind kind, Random& random) {
  const std::size_t number = blueprint.resources.size() + 1;
  Blueprint::Resource out{.id = cat("r", number), .kind = kind};
  if (kind == Kind::kPrimitive) {
    out.primitives = {out.id};
    // Below protocol level 3, a migration whose source is lost can start a resource twice.
    out.migrates = random.chance(25) && blueprint.protocol == Protocol::kCurrent;
    return out;
  }
  int members = kind == Kind::kGroup ? pick(random, {2, 2, 3}) : 1;
  if (kind == Kind::kClone && random.chance(15)) members = 2;
  for (int i = 0; i < members; ++i) {
    out.primitives.push_back(cat(out.id, std::string(1, static_cast<char>('a' + i))));
  }
  if (!out.is_clone()) return out;
  const auto hosts = blueprint.nodes + (kind == Kind::kClone ? blueprint.remotes : 0);
  out.copies = static_cast<int>(std::min(hosts, pick(random, {2U, 3U, 3U, 4U})));
  out.notify = random.chance(kind == Kind::kPromotable ? 70 : 30);
  out.interleave = random.chance(50);
  return out;
}

void tie_to_earlier(std::size_t dependent, Random& random, Blueprint& out) {
  const std::size_t primary = random.next() % dependent;
  const Blueprint::Resource& first = out.resources[primary];
  const Blueprint::Resource& then = out.resources[dependent];
  const auto add = [&](Tie tie) {
    out.constraints.push_back({.id = cat("c", out.constraints.size() + 1),
                               .tie = tie,
                               .dependent = dependent,
                               .primary = primary,
                               .initial = random.chance(90)});
  };
  const bool promoted = first.kind == Kind::kPromotable && !then.is_clone() && random.chance(80);
  // An interleaved clone can run only where the first one does, which limits its copies.
  const bool interleaved =
      first.is_clone() && then.is_clone() && (first.interleave || then.interleave);
  if (!interleaved && random.chance(75)) add(promoted ? Tie::kAfterPromotion : Tie::kAfter);
  if (then.is_clone() || !random.chance(60)) return;
  const bool apart = !first.is_clone() && out.nodes > 1 && random.chance(20);
  add(apart ? Tie::kApart : promoted ? Tie::kWithPromoted : Tie::kWith);
}

void draw_resources(const Options& options, Random& random, Blueprint& out) {
  const int count = options.resources.value_or(pick(random, {2, 3, 3, 3, 4, 4, 5}));
  for (int i = 1; i < count; ++i) {
    const Kind kind = pick(random, {Kind::kPrimitive, Kind::kPrimitive, Kind::kPrimitive,
                                    Kind::kGroup, Kind::kClone, Kind::kPromotable});
    out.resources.push_back(draw_resource(out, kind, random));
    if (i > 1) tie_to_earlier(out.resources.size() - 1, random, out);
  }
  out.resources.push_back(draw_resource(out, Kind::kPrimitive, random));
}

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

std::string primitive_xml(const Blueprint::Resource& resource, const std::string& id) {
  std::string out =
      cat("<primitive id=\"", id, "\" class=\"ocf\" provider=\"sim\" type=\"Service\">");
  if (resource.migrates) {
    out += set_xml("meta_attributes", id + "-meta", {{"allow-migrate", "true"}});
  }
  out += cat("<operations>", monitor_xml(id, "", kMonitorInterval));
  if (resource.kind == Kind::kPromotable) {
    out += monitor_xml(id, "Promoted", kPromotedMonitorInterval);
  }
  return out + "</operations></primitive>";
}

std::string resource_xml(const Blueprint::Resource& resource) {
  std::string out;
  for (const std::string& id : resource.primitives) out += primitive_xml(resource, id);
  if (resource.primitives.size() > 1) {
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
  Pairs parameters{{"pcmk_host_list", base::join(blueprint.host_names(), " ")}};
  if (random.chance(25)) parameters.emplace_back("pcmk_delay_max", "3s");
  if (random.chance(25)) parameters.emplace_back("pcmk_delay_base", "node1:2s");
  return cat("<primitive id=\"", id, "\" class=\"stonith\" type=\"fence_simulated\">",
             set_xml("instance_attributes", cat(id, "-parameters"), parameters), "</primitive>");
}

std::string resources_xml(const Blueprint& blueprint, Random& random) {
  std::string out;
  for (const Blueprint::Resource& resource : blueprint.resources) out += resource_xml(resource);
  for (std::uint32_t i = 1; i <= blueprint.remotes; ++i) {
    const std::string id = cat("remote", i);
    out += cat("<primitive id=\"", id, "\" class=\"ocf\" provider=\"pacemaker\" type=\"remote\">",
               "<operations>", monitor_xml(id, "", kMonitorInterval), "</operations></primitive>");
  }
  if (blueprint.devices != Blueprint::Devices::kNone) out += device_xml(blueprint, "fence", random);
  if (blueprint.devices == Blueprint::Devices::kTopology) {
    out += device_xml(blueprint, kFirstSupply, random);
    out += device_xml(blueprint, kSecondSupply, random);
  }
  return cat("<resources>", out, "</resources>");
}

std::string constraints_xml(const Blueprint& blueprint) {
  std::string out;
  for (const Blueprint::Constraint& constraint : blueprint.constraints) {
    if (constraint.initial) out += blueprint.to_xml(constraint);
  }
  for (const Blueprint::Resource& resource : blueprint.resources) {
    // The agents of simulated remote nodes cannot set promotion scores.
    for (std::uint32_t i = 1; resource.kind == Kind::kPromotable && i <= blueprint.remotes; ++i) {
      out += cat("<rsc_location id=\"", resource.id, "-not-remote", i, "\" rsc=\"", resource.id,
                 "\" node=\"remote", i, "\" score=\"-INFINITY\"/>");
    }
  }
  return cat("<constraints>", out, "</constraints>");
}

std::string properties_xml(const Blueprint& blueprint, Random& random) {
  Pairs properties;
  if (blueprint.watchdogs) {
    properties.emplace_back("stonith-watchdog-timeout", cat(2 * kWatchdogTime.count(), "s"));
  }
  if (random.chance(25))
    properties.emplace_back("no-quorum-policy", pick(random, {"freeze", "demote"}));
  if (random.chance(15)) properties.emplace_back("stonith-action", "off");
  if (random.chance(10)) properties.emplace_back("priority-fencing-delay", "3s");
  if (random.chance(15)) properties.emplace_back("fence-reaction", "panic");
  if (random.chance(30)) properties.emplace_back("start-failure-is-fatal", "false");
  return cat("<crm_config>", set_xml("cluster_property_set", "drawn", properties), "</crm_config>");
}

std::string defaults_xml(Random& random) {
  Pairs meta{{"resource-stickiness", pick(random, {"0", "1", "100"})}};
  if (random.chance(30)) meta.emplace_back("migration-threshold", pick(random, {"1", "2"}));
  if (random.chance(30)) meta.emplace_back("priority", "1");
  const Pairs timeout{{"timeout", cat(kOperationTimeout.count(), "s")}};
  return cat("<rsc_defaults>", set_xml("meta_attributes", "resource-defaults", meta),
             "</rsc_defaults><op_defaults>", set_xml("meta_attributes", "op-defaults", timeout),
             "</op_defaults>");
}

std::string topology_xml(const Blueprint& blueprint) {
  if (blueprint.devices != Blueprint::Devices::kTopology) return {};
  const auto level = [](int index, std::string_view devices) {
    return cat("<fencing-level id=\"level", index, "\" target-pattern=\".*\" index=\"", index,
               "\" devices=\"", devices, "\"/>");
  };
  return cat("<fencing-topology>", level(1, "fence"),
             level(2, cat(kFirstSupply, ",", kSecondSupply)), "</fencing-topology>");
}

}  // namespace

std::string nvpair(std::string_view set, std::string_view name, std::string_view value) {
  return cat("<nvpair id=\"", set, "-", name, "\" name=\"", name, "\" value=\"", value, "\"/>");
}

std::vector<std::string> Blueprint::host_names() const {
  std::vector<std::string> names;
  for (std::uint32_t i = 1; i <= nodes; ++i) names.push_back(cat("node", i));
  for (std::uint32_t i = 1; i <= remotes; ++i) names.push_back(cat("remote", i));
  return names;
}

const Blueprint::Resource* Blueprint::owner_of(std::string_view primitive) const {
  for (const Resource& resource : resources) {
    const std::vector<std::string>& ids = resource.primitives;
    if (std::find(ids.begin(), ids.end(), primitive) != ids.end()) return &resource;
  }
  return nullptr;
}

bool Blueprint::related(std::size_t a, std::size_t b) const {
  std::set<std::size_t> reached{a};
  for (std::size_t round = 0; round < resources.size(); ++round) {
    for (const Constraint& constraint : constraints) {
      if (reached.contains(constraint.dependent) || reached.contains(constraint.primary)) {
        reached.insert({constraint.dependent, constraint.primary});
      }
    }
  }
  return reached.contains(b);
}

std::string Blueprint::to_xml(const Constraint& constraint) const {
  const std::string& dependent = resources[constraint.dependent].id;
  const std::string& primary = resources[constraint.primary].id;
  if (constraint.is_order()) {
    return cat("<rsc_order id=\"", constraint.id, "\" first=\"", primary, "\" first-action=\"",
               constraint.tie == Tie::kAfter ? "start" : "promote", "\" then=\"", dependent,
               "\" then-action=\"start\"/>");
  }
  return cat("<rsc_colocation id=\"", constraint.id, "\" rsc=\"", dependent, "\" with-rsc=\"",
             primary, "\" score=\"", constraint.tie == Tie::kApart ? "-" : "", "INFINITY\"",
             constraint.tie == Tie::kWithPromoted ? " with-rsc-role=\"Promoted\"" : "", "/>");
}

Blueprint draw_blueprint(const Options& options, Random& random) {
  Blueprint out;
  draw_cluster(options, random, out);
  draw_resources(options, random, out);
  out.configuration = properties_xml(out, random);
  out.configuration += resources_xml(out, random);
  out.configuration += constraints_xml(out);
  out.configuration += defaults_xml(random);
  out.configuration += topology_xml(out);
  return out;
}

}  // namespace systole::simulation
