#include <algorithm>

#include "crmd/admin/cli/check/rules.h"
#include "lib/base/shell_quote.h"
#include "lib/base/strings.h"
#include "policy/status/node_named.h"

namespace systole::crmd::check_command {
namespace {

/// Adds a finding, unless another node has caused one with the same fix. That gets the problem
/// then.
void merge_finding(Finding finding, Findings& findings) {
  const auto known = std::ranges::find_if(findings, [&](const Finding& each) {
    return each.subject == finding.subject && each.fix == finding.fix;
  });
  if (known == findings.end()) {
    findings.push_back(std::move(finding));
  } else if (known->problem != finding.problem) {
    known->problem += " " + finding.problem;
  }
}

}  // namespace

bool is_remote_node(const Facts& facts, const std::string& name) {
  const auto node = policy::node_named(facts.status, name);
  return node && facts.status.node(*node).is_remote_kind();
}

Findings find_umbrella_units(const Facts& facts) {
  Findings findings;
  for (const auto& [node, answers] : facts.standby) {
    for (const auto& [resource, report] : answers.units) {
      if (report.real_units.empty()) continue;
      merge_finding(
          {.subject = resource,
           .problem = base::cat(resource, " manages ", report.unit.id(),
                                ", which only starts other units."),
           .consequence = "The cluster does not notice when the service fails.",
           .fix = base::cat("Manage ", base::join(report.real_units, " and "), " instead.")},
          findings);
    }
  }
  return findings;
}

Findings find_engine_autostarts(const Facts& facts) {
  Findings findings;
  for (const auto& [node, answers] : facts.standby) {
    for (const auto& [resource, autostarts] : answers.autostarts) {
      for (const services::Autostart& each : autostarts) {
        std::vector<std::string> words = each.fix;
        for (std::string& word : words) word = base::shell_quote(word);
        findings.push_back({.subject = resource,
                            .problem = base::cat("On ", node, ", ", each.problem, "."),
                            .consequence = "The service can run on two nodes at once.",
                            .fix = base::cat("Turn that off on ", node, "."),
                            .commands = {base::join(words, " ")}});
      }
    }
    for (const std::string& resource : answers.container_units) {
      merge_finding(
          {.subject = resource,
           .problem = base::cat(resource,
                                " starts containers that Docker can restart without the cluster."),
           .consequence = "They can run on two nodes at once after a failed node returns.",
           .fix = "Replace the unit with --compose; see systole service change --help."},
          findings);
    }
  }
  return findings;
}

Findings find_boot_mounts(const Facts& facts) {
  Findings findings;
  for (const auto& [node, answers] : facts.standby) {
    for (const auto& [resource, origin] : answers.boot_mounts) {
      merge_finding(
          {.subject = resource,
           .problem = base::cat("On ", node, ", ", origin, " mounts the device or directory of ",
                                resource, " without the cluster."),
           .consequence = "A file system that two nodes mount at once can be destroyed.",
           .fix = base::cat("On every node, ", machines::advice_on_boot_mount(origin), ".")},
          findings);
    }
  }
  return findings;
}

}  // namespace systole::crmd::check_command
