#include "crmd/admin/cli/check/suggestions.h"

#include <map>
#include <set>
#include <utility>

#include "crmd/facts/witness_reports.h"
#include "lib/base/strings.h"
#include "lib/model/failure_policy.h"

namespace systole::crmd::check_command {
namespace {

/// The clones that restart on all nodes when another clone starts an instance on one of them.
std::set<std::string_view> clones_without_interleave(const Facts& facts) {
  std::map<std::string_view, bool> interleaves;
  for (const policy::Resource& resource : facts.status.resources) {
    if (resource.is_clone()) interleaves[resource.id] = resource.clone.interleave;
  }
  std::set<std::string_view> found;
  for (const model::Constraint& constraint : facts.snapshot().constraints) {
    const auto* const order = std::get_if<model::OrderConstraint>(&constraint);
    if (order == nullptr || order->kind == "Optional" || order->kind == "Serialize") continue;
    std::vector<std::string_view> sequence = {order->first, order->then};
    for (const model::ResourceSet& set : order->sets) {
      sequence.insert(sequence.end(), set.resources.begin(), set.resources.end());
    }
    bool follows_clone = false;
    for (const std::string_view id : sequence) {
      const auto clone = interleaves.find(id);
      if (clone == interleaves.end()) continue;
      if (std::exchange(follows_clone, true) && !clone->second) found.insert(id);
    }
  }
  return found;
}

}  // namespace

std::vector<std::string> list_suggestions(const Facts& facts) {
  std::vector<std::string> suggestions;
  if (facts.whole_cib && facts.fencing.has_witness() && !facts.reboots_after_panic &&
      !facts::has_devices_beside_witness(facts.fencing)) {
    suggestions.emplace_back(
        "The witness cannot restart a node whose kernel has crashed. To let it reboot by itself, "
        "run on each node: echo kernel.panic=10 >/etc/sysctl.d/90-panic.conf && sysctl --system");
  }
  for (const std::string_view id : clones_without_interleave(facts)) {
    suggestions.push_back(base::cat(
        "Set interleave=true on ", id,
        ". Otherwise it restarts on all nodes whenever the clone before it starts on one node, "
        "which failure-policy=retry repeats for as long as that instance keeps crashing."));
  }
  std::vector<std::string_view> without_policy;
  for (const policy::RscId id : facts.primitives) {
    const policy::Resource& resource = facts.status.resource(id);
    const auto value = resource.meta.find(model::kFailurePolicy);
    if (!value) {
      if (!resource.internal) without_policy.push_back(resource.base_id);
    } else if (!base::equal_ignoring_case(*value, model::kRetryPolicy) &&
               !base::equal_ignoring_case(*value, model::kPacemakerPolicy)) {
      suggestions.push_back(base::cat("The failure-policy '", *value, "' of ", resource.base_id,
                                      " is unknown and has no effect. Use retry or pacemaker."));
    }
  }
  if (without_policy.empty() || !facts.whole_cib) return suggestions;
  const std::size_t more = without_policy.size() - 1;
  suggestions.push_back(
      base::cat(without_policy.front(), more > 0 ? base::cat(" and ", more, " more have") : " has",
                " no failure-policy and may stay stopped after a short fault. To keep trying, run: "
                "systole set defaults failure-policy=retry"));
  return suggestions;
}

}  // namespace systole::crmd::check_command
