#include <set>
#include <string>

#include "agents/tester/checks.h"
#include "agents/tester/session.h"
#include "lib/base/strings.h"

namespace systole::tester {
namespace {

bool reports_promoted(const Call& probe) {
  return probe.exited_with(model::ExitCode::kRunningPromoted) ||
         probe.exited_with(model::ExitCode::kDegradedPromoted) ||
         probe.exited_with(model::ExitCode::kFailedPromoted);
}

bool reports_active(const Call& probe) {
  return probe.exited_with(model::ExitCode::kOk) || probe.exited_with(model::ExitCode::kDegraded) ||
         reports_promoted(probe);
}

void check_unknown_action(Session& session) {
  const Call call = session.run({.action = "no-such-action"});
  const std::string step = "run an action that does not exist";
  // An agent that claims success would also claim a promotion or a migration that it did not do.
  // Another error code only makes the cluster's message less clear.
  if (!call.exited() || call.code == model::ExitCode::kOk ||
      call.code == model::ExitCode::kUnimplemented) {
    session.judge(Rule::kUnknownAction, step, call, {model::ExitCode::kUnimplemented});
    return;
  }
  session.record({.rule = Rule::kUnknownAction,
                  .step = step,
                  .verdict = Verdict::kWarning,
                  .message = base::cat("the agent ", describe_end(call), "; expected exit code 3"),
                  .call = call});
}

/// A deeper monitor may need parameters or programs that the service itself does not need.
void check_depth(Session& session, const std::string& depth) {
  using model::ExitCode;
  const std::string step = "monitor at depth " + depth;
  Request request = monitor_request(Role::kStarted);
  request.depth = depth;
  const Call call = session.run(request);
  if (!call.exited_with(ExitCode::kNotConfigured) && !call.exited_with(ExitCode::kNotInstalled) &&
      !call.exited_with(ExitCode::kInvalidArgument)) {
    session.judge(Rule::kMonitorRunning, step, call, {ExitCode::kOk, ExitCode::kDegraded});
    return;
  }
  session.record({.rule = Rule::kMonitorRunning,
                  .step = step,
                  .verdict = Verdict::kWarning,
                  .message = base::cat("monitor ", describe_end(call),
                                       "; this depth needs other parameters or programs"),
                  .call = call});
}

bool check_monitors(Session& session) {
  const Rule rule = Rule::kMonitorRunning;
  if (!session.expect_role(rule, "monitor the running service", Role::kStarted)) return false;
  session.expect_role(rule, "probe the running service", probe_request(Role::kStarted));
  std::set<std::string> depths;
  for (const ocf::ActionMetadata& each : session.metadata().actions) {
    if (each.name == "monitor" && !each.depth.empty() && each.depth != "0") {
      depths.insert(each.depth);
    }
  }
  for (const std::string& depth : depths) check_depth(session, depth);
  return true;
}

void check_daemon_output(Session& session) {
  Driver& driver = session.driver();
  // A helper that ends soon is not a daemon.
  if (!driver.descendants().with_broken_output().empty()) {
    driver.wait_for_processes(session.settings().settle_time);
  }
  const std::vector<Descendant> broken = driver.descendants().with_broken_output();
  Check check{.rule = Rule::kDaemonOutput, .step = "check where the service's output goes"};
  if (!broken.empty()) {
    check.verdict = Verdict::kWarning;
    check.message = base::cat("redirect the stdout and stderr of ", describe(broken));
  }
  session.record(std::move(check));
}

/// Runs an action that must leave the service in the role that it already has.
void check_keeps_role(Session& session, Rule rule, const std::string& step, const Request& request,
                      Role role) {
  if (!session.wants(rule) || !session.expect_success(rule, step, request)) return;
  session.expect_role(rule, "monitor after that " + request.action, role);
}

void check_repeated(Session& session, Rule rule, const std::string& step,
                    const Transition& transition) {
  check_keeps_role(session, rule, step, session.request_for(transition), transition.before);
}

void check_promotion_score(Session& session) {
  const std::optional<std::string> score =
      session.driver().workspace().attribute("master-" + session.settings().resource);
  Check check{.rule = Rule::kPromotionScore, .step = "look for a promotion score"};
  if (!score) {
    check.verdict = Verdict::kWarning;
    check.message = "the agent has not set a promotion score in start, notify or monitor";
  }
  session.record(std::move(check));
}

bool check_promotion(Session& session) {
  if (session.wants(Rule::kPromotionScore)) check_promotion_score(session);
  if (!session.change_role(Rule::kPromote, "promote the service", {"promote", Role::kStarted}) ||
      !session.expect_role(Rule::kPromote, "monitor the promoted service", Role::kPromoted)) {
    return false;
  }
  session.expect_role(Rule::kPromote, "probe the promoted service", probe_request(Role::kPromoted));
  check_repeated(session, Rule::kPromoteIdempotent, "promote the promoted service",
                 {"promote", Role::kPromoted});
  if (!session.change_role(Rule::kDemote, "demote the service", {"demote", Role::kPromoted}) ||
      !session.expect_role(Rule::kDemote, "monitor the demoted service", Role::kStarted)) {
    return false;
  }
  check_repeated(session, Rule::kDemoteIdempotent, "demote the unpromoted service",
                 {"demote", Role::kStarted});
  return true;
}

bool check_running_service(Session& session) {
  if (!check_monitors(session)) return false;
  if (session.wants(Rule::kDaemonOutput)) check_daemon_output(session);
  check_repeated(session, Rule::kStartIdempotent, "start the running service",
                 {"start", Role::kStarted});
  for (const char* action : {"reload", "reload-agent"}) {
    if (session.metadata().action(action) == nullptr) continue;
    check_keeps_role(session, Rule::kReload, base::cat("run ", action), {.action = action},
                     Role::kStarted);
  }
  return !session.promotable() || check_promotion(session);
}

bool check_stop(Session& session) {
  if (!session.change_role(Rule::kStop, "stop the service", {"stop", Role::kStarted})) return false;
  // The monitor comes first, because the check for processes waits for them and kills them.
  const bool stopped =
      session.expect_role(Rule::kMonitorStopped, "monitor the stopped service", Role::kStopped);
  session.expect_no_processes(Rule::kLeftoverProcesses, "look for processes after stop");
  if (!stopped) return false;
  check_repeated(session, Rule::kStopIdempotent, "stop the stopped service",
                 {"stop", Role::kStopped});
  return true;
}

}  // namespace

bool check_initial_state(Session& session) {
  const std::string step = "probe the stopped service";
  const Call probe = session.run(probe_request(Role::kStopped));
  if (probe.exited_with(model::ExitCode::kNotRunning) || session.driver().interrupted()) {
    return session.judge(Rule::kProbe, step, probe, {model::ExitCode::kNotRunning});
  }
  const std::string finding =
      base::cat(reports_active(probe) ? "the service is already running"
                                      : "the service may be running in a failed state",
                " (the probe ", describe_end(probe), ")");
  if (!session.settings().force) {
    if (reports_active(probe)) {
      session.report().ending = Ending::kRefused;
    } else {
      session.judge(Rule::kProbe, step, probe, {model::ExitCode::kNotRunning});
    }
    session.notice(base::cat(finding,
                             ", so the tester has not touched it. The test stops and "
                             "kills the service; use --force to allow that"));
    return false;
  }
  session.notice(base::cat(finding, "; stopping it because of --force. It will remain stopped"));
  if (reports_promoted(probe) && session.promotable()) {
    session.expect_success(Rule::kDemote, "demote the service that was running",
                           session.request_for({"demote", Role::kPromoted}));
  }
  return session.expect_success(Rule::kStop, "stop the service that was running",
                                session.request_for({"stop", Role::kStarted})) &&
         session.expect_role(Rule::kProbe, step, probe_request(Role::kStopped));
}

bool check_lifecycle(Session& session) {
  if (session.wants(Rule::kUnknownAction)) check_unknown_action(session);
  // The cluster stops a service that has never run if its probe fails.
  check_repeated(session, Rule::kStopIdempotent, "stop before the first start",
                 {"stop", Role::kStopped});
  session.expect_no_processes(Rule::kLeftoverProcesses, "look for processes before start");
  return session.change_role(Rule::kStart, "start the service", {"start", Role::kStopped}) &&
         check_running_service(session) && check_stop(session);
}

}  // namespace systole::tester
