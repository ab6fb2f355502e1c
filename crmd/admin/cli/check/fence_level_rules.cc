#include <algorithm>
#include <map>

#include "crmd/admin/cli/check/fence_paths.h"
#include "crmd/admin/cli/check/rules.h"
#include "crmd/facts/fence_agents.h"
#include "lib/base/strings.h"
#include "policy/status/stateless.h"

namespace systole::crmd::check_command {
namespace {

using NodesByDevice = std::map<std::string, std::vector<std::string>>;

bool uses_method(const Facts& facts, const std::string& id, facts::FenceMethod method) {
  const fencing::Device* device = facts.fencing.find_device(id);
  return device != nullptr && facts::fence_method(device->agent) == method;
}

/// A blank and a sentence about a witness as the remedy for a pulled plug, or nothing.
std::string witness_as_fallback(const Facts& facts) {
  if (facts.fencing.fencers().size() != 2) return {};
  std::vector<std::string> ids;
  for (const cib::UncoveredResource& each : facts.uncovered) {
    if (facts.fencing.has_witness() || !each.needs_only_consent) ids.push_back(each.id);
  }
  if (!ids.empty()) return base::cat(" A witness does not cover ", base::join(ids, ", "), ".");
  if (facts.fencing.has_witness()) return {};
  return " Two nodes can use a third machine instead, with 'systole fence add witness HOST'.";
}

}  // namespace

Findings find_pings_that_fence(const Facts& facts) {
  if (!facts.status.options.fencing_enabled) return {};
  const auto is_ping = [&](const std::string& id) {
    return uses_method(facts, id, facts::FenceMethod::kPing);
  };
  NodesByDevice pings;
  for (const std::string& target : fence_targets(facts)) {
    for (const std::vector<std::string>& route : facts.fencing.configured_routes(target)) {
      if (!route.empty() && std::ranges::all_of(route, is_ping)) pings[route[0]].push_back(target);
    }
  }
  Findings findings;
  for (const auto& [id, nodes] : pings) {
    findings.push_back(
        {.subject = id,
         .problem = base::cat(id, " only sends a ping, but its success counts as the fencing of ",
                              base::join(nodes, " and "), "."),
         .consequence = "When the nodes lose contact, no power is cut, and resources run twice.",
         .fix = "Remove the device, or put it before a power device in the same fencing level. "
                "'systole fence add heuristics_ping ping_targets=ADDRESS' makes such levels."});
  }
  return findings;
}

Findings find_misplaced_kdump(const Facts& facts) {
  if (!facts.status.options.fencing_enabled) return {};
  const auto is_kdump = [&](const std::string& id) {
    return uses_method(facts, id, facts::FenceMethod::kKdump);
  };
  NodesByDevice misplaced;
  for (const std::string& target : fence_targets(facts)) {
    const auto routes = facts.fencing.configured_routes(target);
    const bool has_second_level = facts.fencing.levels(target).size() > 1;
    for (const std::vector<std::string>& route : routes) {
      const auto kdump = std::ranges::find_if(route, is_kdump);
      const bool is_in_place = has_second_level && route == routes.front() && route.size() == 1;
      if (kdump != route.end() && !is_in_place) misplaced[*kdump].push_back(target);
    }
  }
  Findings findings;
  for (const auto& [id, nodes] : misplaced) {
    findings.push_back(
        {.subject = id,
         .problem = base::cat(id, " is not alone in the first fencing level of ",
                              base::join(nodes, " and "), ", with another device behind it."),
         .consequence = "kdump cannot fence a node that hangs or is cut off, and a device that "
                        "runs before it interrupts the crash dump.",
         .fix = "Give the device the first level, and a real fence device the second. For nodes "
                "without levels, 'systole fence add kdump' does that."});
  }
  return findings;
}

Findings find_fencing_that_shares_power(const Facts& facts) {
  if (!facts.status.options.fencing_enabled) return {};
  if (policy::has_only_stateless_services(facts.status)) return {};
  std::vector<std::string> nodes = fence_targets(facts);
  std::erase_if(nodes, [&](const std::string& node) {
    return !facts.fencing.needs_own_power(node, facts::single_failure(facts.corosync));
  });
  if (nodes.empty()) return {};
  return {{.subject = "",
           .problem = facts::pulled_plug_text(nodes),
           .consequence = "The node's resources start nowhere else until its power returns or "
                          "somebody confirms that it is off.",
           .fix = "Add a fallback: a power switch with 'systole fence add AGENT --fallback', or "
                  "sbd with 'systole fence add sbd'. sbd needs a watchdog, and on two nodes a "
                  "quorum device or a shared disk." +
                  witness_as_fallback(facts)}};
}

}  // namespace systole::crmd::check_command
