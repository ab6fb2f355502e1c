#include "crmd/survey/core/foreign_programs.h"

#include <algorithm>

#include "crmd/survey/core/paths.h"
#include "lib/base/shell_quote.h"
#include "lib/base/strings.h"

namespace systole::observer {
namespace {

std::string add_unit_command(const Service& service, std::string_view unit) {
  constexpr std::string_view kSuffix = ".service";
  if (unit.ends_with(kSuffix)) unit.remove_suffix(kSuffix.size());
  return base::cat("systole service change ", base::shell_quote(service.name), " --unit ",
                   base::shell_quote(unit));
}

/// `text` ends with the consequence, and the repair is added.
model::ReadinessFinding foreign_finding(const Service& service, const std::string& name,
                                        bool can_be_member, const std::string& text) {
  return {std::string(model::readiness_rule::kForeignProcess), name,
          can_be_member ? text : text + "; give it a unit of its own, and add that with --unit",
          can_be_member ? add_unit_command(service, name) : ""};
}

}  // namespace

bool runs_others_programs(std::string_view unit) {
  constexpr std::string_view kUnits =
      "anacron atd containerd cron crond docker getty libvirtd rc-local serial-getty ssh sshd user "
      "virtlockd virtlogd virtqemud";
  return std::ranges::contains(base::split(kUnits, " "), unit.substr(0, unit.find_first_of("@.")));
}

model::ReadinessFindings judge_foreign_processes(const Service& service, const std::string& node,
                                                 const std::vector<ForeignProcess>& processes) {
  model::ReadinessFindings findings;
  for (const ForeignProcess& each : processes) {
    const bool has_unit = !each.unit.empty() && !each.is_job && !runs_others_programs(each.unit);
    const std::string& name = has_unit ? each.unit : each.program;
    if (!(each.serves || (each.writes && has_unit)) ||
        std::ranges::contains(findings, name, &model::ReadinessFinding::subject))
      continue;
    findings.push_back(foreign_finding(
        service, name, has_unit,
        base::cat(name, " on ", node, " works in ", each.mount, ", but is no member of ",
                  service.name, ", so a move would end it")));
  }
  return findings;
}

model::ReadinessFindings compare_servers(const NodePair& pair) {
  model::ReadinessFindings findings;
  for (const Server& needed : pair.serving.needs.servers) {
    if (std::ranges::contains(findings, needed.name, &model::ReadinessFinding::subject)) continue;
    const auto found = std::ranges::find(pair.standby.servers, needed.port, &Server::port);
    const std::string role = base::cat(needed.name, " serves the port ", needed.port, " of ",
                                       pair.service.name, " on ", pair.serving.node);
    const bool exists = found != pair.standby.servers.end();
    if (!needed.host_keys.empty() && (!exists || found->host_keys != needed.host_keys)) {
      findings.push_back(
          {std::string(model::readiness_rule::kForeignProcess), needed.name,
           base::cat(role, " with that machine's host keys, which never follow, so its clients ",
                     "would refuse ", pair.standby_name,
                     "; give the service an sshd of its own, with host keys outside /etc/ssh")});
    } else if (!exists && needed.host_keys.empty()) {
      findings.push_back(foreign_finding(
          pair.service, needed.name, needed.can_be_member,
          base::cat(role, ", but is no member, and nothing listens there on ", pair.standby_name)));
    }
  }
  return findings;
}

bool uses_machine_keys(std::string_view settings) {
  return !mentions(base::to_lower(settings), "hostkey") ||
         std::ranges::any_of(mentioned_paths(settings), is_host_key);
}

}  // namespace systole::observer
