#include <algorithm>
#include <set>
#include <variant>

#include "crmd/admin/cli/check/fixes.h"
#include "crmd/admin/cli/check/rules.h"
#include "crmd/admin/machines/timeouts.h"
#include "lib/base/cib_duration.h"
#include "lib/base/strings.h"
#include "lib/text/time_text.h"
#include "policy/status/queries.h"

namespace systole::crmd::check_command {
namespace {

/// The top-level resources whose node a constraint decides, and those that only follow another.
struct ConstrainedResources {
  std::set<policy::RscId> located;
  std::set<policy::RscId> following;
};

ConstrainedResources find_constrained_resources(const Facts& facts) {
  ConstrainedResources found;
  const auto add = [&](std::set<policy::RscId>& into, std::string_view name) {
    const auto id = policy::find_resource(facts.status, name);
    if (id) into.insert(policy::top_of(facts.status, *id, true));
  };
  const auto add_sets = [&](std::set<policy::RscId>& into,
                            const std::vector<model::ResourceSet>& sets) {
    for (const model::ResourceSet& set : sets) {
      for (const model::Text name : set.resources) add(into, name);
    }
  };
  for (const model::Constraint& constraint : facts.snapshot().constraints) {
    if (const auto* location = std::get_if<model::LocationConstraint>(&constraint)) {
      add(found.located, location->resource);
      add_sets(found.located, location->sets);
    } else if (const auto* colocation = std::get_if<model::ColocationConstraint>(&constraint)) {
      add(found.following, colocation->dependent);
      add_sets(found.following, colocation->sets);
    }
  }
  return found;
}

bool has_stickiness(const policy::Status& status, const policy::Resource& resource) {
  return resource.meta.contains("resource-stickiness") ||
         std::ranges::any_of(resource.children, [&](policy::RscId member) {
           return has_stickiness(status, status.resource(member));
         });
}

}  // namespace

Findings find_near_miss(const Facts& facts) {
  if (!facts.silences.longest) return {};
  const auto& [time, miss] = *facts.silences.longest;
  // Raising the timeouts ends the finding.
  const Milliseconds limit =
      facts.corosync ? facts.corosync->token + facts.corosync->consensus : miss.limit;
  if (2 * miss.silence < limit) return {};
  const bool paused = miss.kind == history::NearMiss::Kind::kSchedulingPause;
  return {
      {.subject = "",
       .problem = base::cat("On ", text::local_date(time), " at ", text::local_clock(time), ", ",
                            miss.node, " did not get Corosync's token for at least ",
                            text::duration_text(miss.silence),
                            paused ? ", because Corosync was not scheduled." : "."),
       .consequence = base::cat("After a silence of ", text::duration_text(limit),
                                ", a healthy node is considered lost and is fenced."),
       .fix = base::cat(paused ? "Look for load, swapping, snapshots or migrations of that node"
                               : "Look for interruptions of the network and pauses of other nodes",
                        " at that time. If they cannot be avoided, tolerate a longer silence."),
       .commands = {"systole cluster tune --tolerate DURATION"}}};
}

Findings find_silence_above_tolerance(const Facts& facts) {
  if (!facts.longest_forgiven_loss || !facts.corosync || !facts.fencing.has_witness()) return {};
  const ForgivenLoss& loss = *facts.longest_forgiven_loss;
  const Milliseconds tolerance = machines::tolerance_of(*facts.corosync);
  if (loss.silence <= tolerance) return {};
  // Only four fifths of the tolerance are safe.
  const auto enough = std::min<Milliseconds>(
      std::chrono::ceil<std::chrono::seconds>(loss.silence * 5 / 4), machines::kMostTolerance);
  return {
      {.subject = "",
       .problem =
           base::cat("On ", text::local_date(loss.time), " at ", text::local_clock(loss.time), ", ",
                     loss.node, " was silent for up to ", text::duration_text(loss.silence),
                     ", and returned without being fenced."),
       .consequence = base::cat("A silence of more than ", text::duration_text(tolerance),
                                " now causes a failover and a reset, unless both nodes lose "
                                "the witness too."),
       .fix = "Look for pauses of the nodes and interruptions of the network at that time. If "
              "they cannot be avoided, tolerate a longer silence.",
       .commands = {base::cat("systole cluster tune --tolerate ", base::cib_duration(enough))}}};
}

Findings find_missing_stickiness(const Facts& facts) {
  if (facts.fencing.fencers().size() < 2) return {};
  const ConstrainedResources constrained = find_constrained_resources(facts);
  std::size_t services = 0;
  std::vector<std::string_view> loose;
  for (const policy::RscId id : facts.status.top_level) {
    const policy::Resource& resource = facts.status.resource(id);
    const bool is_service = (resource.is_primitive() || resource.is_group()) && !resource.removed &&
                            !resource.internal && resource.agent.standard != "stonith";
    if (!is_service || constrained.following.contains(id)) continue;
    ++services;
    if (constrained.located.contains(id) || has_stickiness(facts.status, resource)) continue;
    loose.push_back(resource.id);
  }
  // A single service has nothing to be balanced against.
  if (loose.empty() || services < 2) return {};
  return {{.subject = "",
           .problem = base::cat(
               loose.front(),
               loose.size() > 1 ? base::cat(" and ", loose.size() - 1, " more have") : " has",
               " no resource-stickiness."),
           .consequence = "When a node fails or returns, the cluster stops healthy resources to "
                          "balance the nodes. They stay down for as long as a fencing fails.",
           .fix = "Set a default. A stickiness of 1 is enough to prevent balancing.",
           .commands = {set_parameter("defaults", "resource-stickiness", "1")}}};
}

}  // namespace systole::crmd::check_command
