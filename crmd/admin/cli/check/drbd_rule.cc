#include <algorithm>

#include "crmd/admin/cli/check/dependencies.h"
#include "crmd/admin/cli/check/fixes.h"
#include "crmd/admin/cli/check/rules.h"
#include "lib/base/strings.h"
#include "lib/model/agent_traits.h"
#include "lib/model/mirror_report.h"
#include "policy/status/queries.h"

namespace systole::crmd::check_command {
namespace {

using base::cat;

/// How a mount relates to one DRBD resource that it may be on.
struct DrbdLink {
  std::string clone;
  bool ordered = false;
  bool colocated = false;

  int constraints() const { return (ordered ? 1 : 0) + (colocated ? 1 : 0); }
};

std::string parameter_of(const Facts& facts, policy::RscId id, std::string_view name) {
  return std::string(policy::parameters_on(facts.status, id, std::nullopt).value_or(name, ""));
}

/// A path such as /dev/drbd0 does not name its resource, so every DRBD resource is a candidate.
bool may_provide(const Facts& facts, policy::RscId drbd, std::string_view device) {
  constexpr std::string_view kByName = "/dev/drbd/by-res/";
  const model::AgentTraits traits = model::traits_of(facts.status.resource(drbd).agent);
  if (!traits.is(model::AgentRole::kMirror) || !policy::in_promotable(facts.status, drbd)) {
    return false;
  }
  if (!device.starts_with(kByName)) return true;
  device.remove_prefix(kByName.size());
  return device.substr(0, device.find('/')) == parameter_of(facts, drbd, traits.identity);
}

Finding drbd_finding(const Facts& facts, std::string_view mount, const std::string& dependent,
                     const DrbdLink& link) {
  Finding finding{
      .subject = std::string(mount),
      .problem = cat(mount, " mounts a DRBD device without a mandatory ",
                     link.ordered ? "" : "order after the promotion",
                     link.constraints() == 0 ? " and " : "",
                     link.colocated ? "" : "colocation with the promoted instance", "."),
      .consequence =
          "The cluster can try to mount it where DRBD is not primary, or to demote "
          "DRBD while it is mounted. The start or the demotion then fails.",
      .fix = "Add the missing constraints."};
  if (!link.ordered) {
    finding.commands.push_back(create_element(
        "constraints",
        xml_element("rsc_order", {{"id", unused_id(facts, cat(dependent, "-after-", link.clone))},
                                  {"first", link.clone},
                                  {"first-action", "promote"},
                                  {"then", dependent},
                                  {"then-action", "start"}})));
  }
  if (!link.colocated) {
    finding.commands.push_back(create_element(
        "constraints", xml_element("rsc_colocation",
                                   {{"id", unused_id(facts, cat(dependent, "-with-", link.clone))},
                                    {"score", "INFINITY"},
                                    {"rsc", dependent},
                                    {"with-rsc", link.clone},
                                    {"with-rsc-role", facts.promoted_role}})));
  }
  return finding;
}

}  // namespace

Findings find_unconstrained_drbd_mounts(const Facts& facts) {
  Findings findings;
  const Dependencies dependencies(facts);
  for (const policy::RscId id : facts.primitives) {
    const policy::Resource& mount = facts.status.resource(id);
    if (!model::traits_of(mount.agent).is_mount_agent()) continue;
    const std::string device = parameter_of(facts, id, "device");
    if (!device.starts_with("/dev/drbd")) continue;
    // Without a candidate, DRBD runs outside the cluster and promotes itself at the mount.
    std::vector<DrbdLink> links;
    for (const policy::RscId candidate : facts.primitives) {
      if (!may_provide(facts, candidate, device)) continue;
      const model::ResourceConfig* drbd = facts.status.resource(candidate).config;
      links.push_back({std::string(dependencies.outermost(drbd)->id),
                       dependencies.starts_after_promotion(mount.config, drbd),
                       dependencies.runs_with_promoted(mount.config, drbd)});
    }
    if (links.empty()) continue;
    DrbdLink best = *std::max_element(links.begin(), links.end(), [](const auto& a, const auto& b) {
      return a.constraints() < b.constraints();
    });
    if (best.constraints() == 2) continue;
    const bool ambiguous = best.constraints() == 0 && links.size() > 1;
    if (ambiguous) best.clone = "DRBD_CLONE";
    findings.push_back(drbd_finding(facts, mount.base_id,
                                    std::string(dependencies.outermost(mount.config)->id), best));
    if (ambiguous)
      findings.back().fix += cat(" Replace DRBD_CLONE with the clone of ", device, ".");
  }
  return findings;
}

Findings find_untested_drivers(const Facts& facts) {
  std::map<std::string, std::string> drivers;
  for (const policy::RscId id : facts.primitives) {
    const model::AgentTraits traits = model::traits_of(facts.status.resource(id).agent);
    if (!traits.is(model::AgentRole::kMirror)) continue;
    const std::string name =
        cat(model::kMirrorReportPrefix, parameter_of(facts, id, traits.identity));
    for (const auto& node : facts.status.nodes) {
      const auto report = model::parse_mirror_report(node.attributes.value_or(name, ""));
      if (report && !report->untested_driver.empty())
        drivers.emplace(node.name, report->untested_driver);
    }
  }
  Findings findings;
  for (const auto& [node, driver] : drivers) {
    findings.push_back(
        {.subject = node,
         .problem = cat("The kernel of ", node, " has DRBD ", driver,
                        ", with which mirrors have not been tested."),
         .consequence = "A mirror relies on details of DRBD 8.4.11 to lose no write in a failover.",
         .fix = "Boot a kernel with that driver, such as the standard kernel of Debian 12 or 13."});
  }
  return findings;
}

}  // namespace systole::crmd::check_command
