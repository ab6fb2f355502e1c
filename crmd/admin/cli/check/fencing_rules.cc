#include <algorithm>

#include "crmd/admin/cli/check/fence_paths.h"
#include "crmd/admin/cli/check/fixes.h"
#include "crmd/admin/cli/check/rules.h"
#include "crmd/facts/fence_agents.h"
#include "crmd/facts/split_turns.h"
#include "fencing/core/watchdog.h"
#include "lib/base/shell_quote.h"
#include "lib/base/strings.h"
#include "policy/status/stateless.h"

namespace systole::crmd::check_command {
namespace {

using base::cat;

/// Long enough for a usual device to cut the power before the other node begins.
constexpr Milliseconds kRaceDelay = std::chrono::seconds(15);

/// The device `id` as some node other than `target` has it.
const fencing::Device* device_elsewhere(const Facts& facts, const std::string& id,
                                        const std::string& target) {
  for (const auto& [node, configuration] : facts.fencing.fencers()) {
    for (const fencing::Device& device : configuration.devices) {
      if (node != target && device.id == id) return &device;
    }
  }
  return nullptr;
}

/// Describes why the device `id` cannot fence the subject of `finding`. False if it can.
bool explain_device(const Facts& facts, const std::string& id, Finding& finding) {
  const std::string& target = finding.subject;
  const fencing::Device* device = device_elsewhere(facts, id, target);
  const auto& resources = facts.snapshot().resources;
  if (id == fencing::kWatchdogDevice && device == nullptr) {
    finding.fix = "Set up watchdog fencing, or remove the device watchdog from the level.";
  } else if (std::none_of(resources.begin(), resources.end(),
                          [&](const model::ResourceConfig& each) { return each.id == id; })) {
    finding.fix = cat("Add a fence device for ", target,
                      ". Replace AGENT with one from 'stonith_admin --list-installed', and VALUE "
                      "with the device's address; 'systole fence add --help' has examples. ",
                      facts::kFencingChoices, ".");
    finding.commands = {cat("systole fence add AGENT ", base::shell_quote(target), "=VALUE --yes")};
  } else if (device == nullptr) {
    finding.fix = cat("The device ", id, " is stopped, or no other node may use it. Remove the ",
                      "cause that this command shows.");
    finding.commands = {cat("systole explain ", base::shell_quote(id))};
  } else if (device->host_check() == fencing::HostCheck::kStaticList &&
             !device->lists_target(target)) {
    const std::string hosts = cat(device->parameter("pcmk_host_list"), " ", target);
    finding.fix = cat("If ", id, " controls the power of ", target, ", add the node to its list.");
    finding.commands = {set_parameter(id, "pcmk_host_list", base::trim(hosts))};
  } else {
    return false;
  }
  return true;
}

/// A configured device that names `target`, or else the id for a new one.
std::string device_meant_for(const Facts& facts, const std::string& target) {
  for (const policy::RscId id : facts.primitives) {
    const policy::Resource& resource = facts.status.resource(id);
    if (!resource.is_fence_device() || resource.agent.type == fencing::kWatchdogAgent) continue;
    fencing::Device device;
    for (const model::AttributeSet& set : resource.config->parameters) {
      for (const model::NameValue& pair : set.values) {
        device.parameters.emplace(pair.name, pair.value);
      }
    }
    if (device.lists_target(target)) return std::string(resource.base_id);
  }
  return "fence-" + target;
}

bool both_nodes_may_fence(const Facts& facts) {
  if (facts.fencing.has_witness()) return false;
  if (facts.status.options.no_quorum_policy == policy::NoQuorumPolicy::kIgnore) return true;
  // Without Corosync's settings, assume the usual ones.
  return !facts.corosync || (facts.corosync->two_node && !facts.corosync->auto_tie_breaker);
}

/// By how much the delays of the devices let one of two nodes fence before the other. Absent if
/// there is no race, or if something else decides it.
std::optional<Milliseconds> fixed_lead(const Facts& facts) {
  if (!facts.status.options.fencing_enabled || facts.fencing.fencers().size() != 2) return {};
  if (!both_nodes_may_fence(facts) || priority_delay(facts) > Milliseconds::zero()) return {};
  if (facts.fencing.turn() > Milliseconds::zero()) return {};
  std::vector<Milliseconds> delays;
  for (const auto& [node, fencer] : facts.fencing.fencers()) {
    const std::vector<FenceRoute> routes = fence_routes(facts, node);
    if (routes.empty() || fencing::is_watchdog(*routes.front().front())) return {};
    const FenceDelay delay = fence_delay(*routes.front().front(), node);
    if (delay.least != delay.most) return {};
    delays.push_back(delay.least);
  }
  return std::chrono::abs(delays[0] - delays[1]);
}

Finding race_finding(const Facts& facts, const std::string& problem) {
  return {.subject = "",
          .problem = cat(problem, facts.corosync ? "" : " This assumes Corosync's two_node."),
          .consequence =
              "When the network between them fails, the nodes can power each other "
              "off at the same time, and all resources stop.",
          .fix = "Let the nodes take turns, so that the one that can serve survives.",
          .commands = {"systole fence delay --yes"}};
}

std::optional<Finding> judge_fence_timeout(const Facts& facts, const fencing::Device& device) {
  const Milliseconds msgwait = is_sbd_device(device) ? sbd_msgwait(facts) : Milliseconds::zero();
  const Milliseconds waits =
      duration_parameter(device, "delay") + duration_parameter(device, "power_wait");
  // The agent external/sbd itself demands 1.2 times msgwait, and sbd(8) recommends twice.
  const Milliseconds needed = waits + msgwait * 6 / 5;
  const Milliseconds timeout = fence_timeout(facts, device);
  if (timeout >= needed && timeout > waits) return std::nullopt;
  const std::string value = cib_duration(waits + std::max(2 * msgwait, Milliseconds(60000)));
  const fencing::Action action = fence_action(facts, device);
  const std::string own = cat("pcmk_", to_string(action), "_timeout");
  const bool has_own = device.has_own_timeout(action);
  return Finding{
      .subject = device.id,
      .problem = cat(has_own ? std::string_view(own) : property_spelling(facts, "stonith-timeout"),
                     " is ", cib_duration(timeout), ", but ", device.id, " needs more than ",
                     cib_duration(waits + msgwait), " for ",
                     msgwait > Milliseconds::zero() ? "sbd's msgwait and its own waits."
                                                    : "its parameters delay and power_wait."),
      .consequence = "Fencing times out, so the resources of a failed node are not recovered.",
      .fix = "Raise the timeout.",
      .commands = {has_own ? set_parameter(device.id, own, value)
                           : set_property(facts, "stonith-timeout", value)}};
}

}  // namespace

Findings find_disabled_fencing(const Facts& facts) {
  if (facts.status.options.fencing_enabled) return {};
  return {{.subject = "",
           .problem = "Fencing is disabled.",
           .consequence = "The cluster starts the resources of a node that stops responding, "
                          "although they may still run there. That can corrupt shared data.",
           .fix = cat("Configure a fence device for each node, and then enable fencing. ",
                      facts::kFencingChoices, "."),
           .commands = {set_property(facts, "stonith-enabled", "true")}}};
}

Findings find_nodes_without_fencing(const Facts& facts) {
  Findings findings;
  if (!facts.status.options.fencing_enabled) return findings;
  if (!facts.status.fencing_possible && policy::has_only_stateless_services(facts.status)) {
    return findings;
  }
  for (const std::string& target : fence_targets(facts)) {
    if (!fence_routes(facts, target).empty()) continue;
    // witness-uncovered names the cause.
    if (facts.fencing.has_witness() && facts.fencing.fencers().contains(target)) continue;
    const std::vector<fencing::Level> levels = facts.fencing.levels(target);
    Finding finding{
        .subject = target,
        .problem = levels.empty()
                       ? cat("No other node has a fence device for ", target, ".")
                       : cat("No fencing level of ", target, " has all of its devices available."),
        .consequence = cat("If ", target, " fails, its resources start nowhere else until ",
                           "somebody runs 'systole cluster unblock --confirm ", target, "'."),
        .fix = "Configure a fence device that another node can use."};
    const std::vector<std::string> devices =
        levels.empty() ? std::vector{device_meant_for(facts, target)} : levels.front().devices;
    for (const std::string& id : devices) {
      if (explain_device(facts, id, finding)) break;
    }
    findings.push_back(std::move(finding));
  }
  return findings;
}

Findings find_fencing_faults(const Facts& facts) {
  Findings findings;
  if (!facts.status.options.fencing_enabled) return findings;
  const facts::Situation now = facts::failure_now(facts.corosync);
  for (const std::string& target : fence_targets(facts)) {
    if (fence_routes(facts, target).empty() || !facts.fencing.routes(target, now).empty()) continue;
    findings.push_back(
        {.subject = target,
         .problem =
             cat(target, " cannot be fenced now: ", facts.fencing.obstacle(target, now), "."),
         .consequence = cat("If ", target, " fails, its resources start nowhere else until ",
                            "somebody runs 'systole cluster unblock --confirm ", target, "'."),
         .fix = "Repair the cause. If a password, an address or the host of a guest has changed, "
                "repeat 'systole fence add'. Then test the devices.",
         .commands = {"systole fence-test"}});
    if (facts.fencing.witness_refusal(target, now).empty()) continue;
    Finding& finding = findings.back();
    finding.consequence = cat("If ", target,
                              " fails, the services stop until it returns or somebody runs "
                              "'systole cluster unblock --confirm'.");
    finding.fix =
        "Wait until all mirrors are current, or repair the witness with 'systole fence add witness "
        "HOST'. The status says which is needed.";
    finding.commands = {"systole status"};
  }
  return findings;
}

Findings find_vote_for_lowest_id(const Facts& facts) {
  if (!facts.corosync || facts.corosync->nodes.size() != 2 ||
      !facts::votes_for_lowest_id(*facts.corosync))
    return {};
  return {{.subject = "",
           .problem = "In a split, the quorum device votes for the node with the lowest id.",
           .consequence = "If the other node is serving, it is fenced, and its services restart.",
           .fix = "Let the quorum device vote for the serving node.",
           .commands = {cat("systole cluster tune --tolerate ",
                            cib_duration(facts.corosync->token + facts.corosync->consensus))}}};
}

Findings find_fence_race(const Facts& facts) {
  if (fixed_lead(facts) != Milliseconds::zero()) return {};
  return {
      race_finding(facts, cat("No delay decides whether ", facts.fencing.fencers().begin()->first,
                              " or ", facts.fencing.fencers().rbegin()->first, " fences first."))};
}

Findings find_short_fence_delay(const Facts& facts) {
  // A longer turn may have been measured, but no power-off fits into this one.
  const Milliseconds turn = facts.fencing.turn();
  if (turn > Milliseconds::zero() && turn < std::chrono::seconds(3) &&
      both_nodes_may_fence(facts)) {
    return {race_finding(facts, cat(fencing::kTurnProperty, " is only ", cib_duration(turn), "."))};
  }
  const Milliseconds lead = fixed_lead(facts).value_or(kRaceDelay);
  if (lead == Milliseconds::zero() || lead >= kRaceDelay) return {};
  return {race_finding(facts, cat("One of the two nodes fences only ", cib_duration(lead),
                                  " before the other, whether it can serve or not."))};
}

Findings find_short_fence_timeouts(const Facts& facts) {
  Findings findings;
  if (!facts.status.options.fencing_enabled) return findings;
  std::set<std::string> seen;
  for (const auto& fencer : facts.fencing.fencers()) {
    for (const fencing::Device& device : fencer.second.devices) {
      if (!seen.insert(device.id).second) continue;
      if (auto finding = judge_fence_timeout(facts, device))
        findings.push_back(*std::move(finding));
    }
  }
  return findings;
}

}  // namespace systole::crmd::check_command
