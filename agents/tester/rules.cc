#include "agents/tester/rules.h"

#include <array>
#include <cstddef>

namespace systole::tester {
namespace {

constexpr std::array kRules = {
    RuleInfo{Rule::kMetadata, "metadata", false,
             "meta-data must print valid OCF metadata and exit with 0, without any parameter."},
    RuleInfo{Rule::kPermissions, "permissions", true,
             "meta-data must work for every user, because the controller does not run as root."},
    RuleInfo{Rule::kValidate, "validate", true, "validate-all must accept valid parameters."},
    RuleInfo{Rule::kMissingParameter, "missing-parameter", true,
             "validate-all must exit with 6 or 2 if a required parameter is missing, and the exit "
             "reason should name the parameter."},
    RuleInfo{Rule::kWrongParameter, "wrong-parameter", true,
             "validate-all should exit with 6 or 2 if a value does not match the parameter's type, "
             "and the exit reason should name the parameter."},
    RuleInfo{Rule::kProbe, "probe", false,
             "A probe of a stopped service must exit with 7. The cluster probes every node, and "
             "takes any other result for a running or failed service."},
    RuleInfo{Rule::kUnknownAction, "unknown-action", true,
             "An action that the agent does not implement must exit with 3."},
    RuleInfo{Rule::kStart, "start", false, "start must start a stopped service and exit with 0."},
    RuleInfo{
        Rule::kMonitorRunning, "monitor-running", false,
        "monitor must exit with 0 as soon as start has returned. A promotable service must "
        "start unpromoted. A deeper monitor that lacks a parameter or a program gives a warning."},
    RuleInfo{Rule::kStartIdempotent, "start-idempotent", true,
             "start of a running service must exit with 0 and leave the service running."},
    RuleInfo{Rule::kDaemonOutput, "daemon-output", true,
             "A daemon should not inherit the agent's stdout or stderr. They are closed when the "
             "action ends, and the daemon then gets SIGPIPE when it writes."},
    RuleInfo{Rule::kReload, "reload", true,
             "An advertised reload or reload-agent must exit with 0 and leave the service "
             "running."},
    RuleInfo{Rule::kNotify, "notify", true, "An advertised notify must exit with 0."},
    RuleInfo{Rule::kPromotionScore, "promotion-score", true,
             "A promotable agent should set a promotion score with crm_attribute --promotion. The "
             "cluster does not promote an instance without a score."},
    RuleInfo{Rule::kPromote, "promote", false,
             "promote must exit with 0, and monitor must then exit with 8."},
    RuleInfo{Rule::kPromoteIdempotent, "promote-idempotent", true,
             "promote of a promoted service must exit with 0 and leave the service promoted."},
    RuleInfo{Rule::kDemote, "demote", false,
             "demote must exit with 0, and monitor must then exit with 0."},
    RuleInfo{Rule::kDemoteIdempotent, "demote-idempotent", true,
             "demote of an unpromoted service must exit with 0 and leave the service running."},
    RuleInfo{Rule::kStop, "stop", false,
             "stop must stop the service and exit with 0. The cluster fences a node on which a "
             "stop fails."},
    RuleInfo{Rule::kMonitorStopped, "monitor-stopped", false,
             "monitor must exit with 7 as soon as stop has returned."},
    RuleInfo{Rule::kStopIdempotent, "stop-idempotent", true,
             "stop of a stopped service must exit with 0. The cluster fences a node on which a "
             "stop fails."},
    RuleInfo{Rule::kLeftoverProcesses, "leftover-processes", true,
             "No process that the agent started may run while the service is stopped, because the "
             "cluster may then start the service on another node."},
    RuleInfo{Rule::kTimeout, "timeout", false,
             "Every action must finish within the timeout that the metadata advertises for it."},
    RuleInfo{Rule::kCrash, "crash", true,
             "After the service's processes are killed, monitor must report a failure, and stop "
             "and start must succeed."},
    RuleInfo{Rule::kHang, "hang", true,
             "stop must end a service that does not respond, if necessary with SIGKILL."},
    RuleInfo{Rule::kInterruptedStart, "interrupted-start", true,
             "After a start is killed, as at a timeout, stop must clean up and the next start must "
             "succeed."},
};

constexpr bool rules_are_in_order() {
  for (std::size_t i = 0; i < kRules.size(); ++i) {
    if (static_cast<std::size_t>(kRules[i].rule) != i) return false;
  }
  return kRules.back().rule == Rule::kInterruptedStart;
}
static_assert(rules_are_in_order());

}  // namespace

std::span<const RuleInfo> rules() {
  return kRules;
}

const RuleInfo& info(Rule rule) {
  return kRules.at(static_cast<std::size_t>(rule));
}

std::optional<Rule> find_rule(std::string_view name) {
  for (const RuleInfo& each : kRules) {
    if (each.name == name) return each.rule;
  }
  return std::nullopt;
}

}  // namespace systole::tester
