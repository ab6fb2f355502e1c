#include <algorithm>

#include "crmd/admin/cli/check/rules.h"
#include "lib/base/shell_quote.h"
#include "lib/base/strings.h"
#include "policy/status/node_named.h"
#include "policy/status/queries.h"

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

Finding starter_finding(const std::string& resource, const std::string& node,
                        const std::string& unit, const machines::Starter& starter) {
  using base::cat;
  using base::shell_quote;
  Finding finding{
      .subject = resource,
      .problem = cat("On ", node, ", ", starter.unit, " can start ", unit, " without the cluster."),
      .consequence = "The service can run on two nodes at once.",
      .fix = cat("On every node, ", machines::advice_on_dependent(starter.unit), ".")};
  if (starter.kind == machines::Starter::Kind::kDependent) return finding;
  finding.fix = cat("Disable ", starter.unit, " on every node.");
  const std::string other = shell_quote(starter.unit);
  if (starter.kind == machines::Starter::Kind::kTrigger) {
    finding.fix += " Let it start and stop with the service.";
    const machines::TriggerDropIn file = machines::trigger_drop_in(unit, starter.unit);
    std::string print = "printf '%s\\n'";
    for (const std::string_view line : base::split(file.content, "\n")) {
      print += " " + shell_quote(line);
    }
    finding.commands = {cat(print, " | install -D -m 644 /dev/stdin ", shell_quote(file.path))};
  }
  finding.commands.push_back("systemctl disable " + other);
  if (starter.parts.size() > 1) return finding;
  finding.commands.push_back(
      cat("systemctl is-active ", shell_quote(unit), " || systemctl stop ", other));
  return finding;
}

}  // namespace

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

Findings find_other_starters(const Facts& facts) {
  Findings findings;
  for (const auto& [node, answers] : facts.standby) {
    for (const auto& [resource, report] : answers.units) {
      for (const machines::Starter& starter : report.starters) {
        merge_finding(starter_finding(resource, node, report.unit.id(), starter), findings);
      }
    }
  }
  return findings;
}

Findings find_units_without_condition(const Facts& facts) {
  const policy::Status& status = facts.status;
  Findings findings;
  for (const auto& [node, answers] : facts.standby) {
    const auto host = policy::node_named(status, node);
    if (!host || status.node(*host).is_remote_kind()) continue;
    for (const auto& [resource, units] : answers.without_condition) {
      const auto id = policy::find_resource(status, resource);
      if (!id || units.empty()) continue;
      const std::string service(status.resource(policy::top_of(status, *id)).id);
      merge_finding({.subject = service,
                     .problem = base::cat(*units.begin(), " has no start condition on ", node, "."),
                     .consequence = "A 'systemctl restart' on a standby runs the service twice.",
                     .fix = "Add the start condition. This restarts nothing.",
                     .commands = {"systole service guard " + base::shell_quote(service)}},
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
