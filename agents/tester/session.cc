#include "agents/tester/session.h"

#include <sys/utsname.h>

#include <algorithm>
#include <utility>

#include "lib/base/strings.h"
#include "lib/xml/clean_text.h"

namespace systole::tester {
namespace {

std::string own_node_name() {
  utsname names{};
  uname(&names);
  return names.nodename;
}

}  // namespace

Request monitor_request(Role role) {
  return {.action = "monitor", .recurring = true, .role = role};
}

Request probe_request(Role role) {
  return {.action = "monitor", .role = role};
}

Session::Session(const Settings& settings, const Listener& listener, Driver& driver)
    : settings_(settings),
      listener_(listener),
      driver_(driver),
      node_(own_node_name()),
      report_{.agent = xml::clean_text(ocf::to_string(settings.target.name)),
              .path = xml::clean_text(settings.target.path)} {}

bool Session::promotable() const {
  return resource_kind(settings_, metadata_) == ResourceKind::kPromotable;
}

void Session::record(Check check) {
  if (driver_.interrupted()) return;
  if (settings_.strict && check.verdict == Verdict::kWarning) check.verdict = Verdict::kFailed;
  check.step = xml::clean_text(check.step);
  check.message = xml::clean_text(check.message);
  if (listener_.check) listener_.check(check);
  report_.checks.push_back(std::move(check));
}

void Session::notice(const std::string& message) {
  report_.notices.push_back(xml::clean_text(message));
  if (listener_.notice) listener_.notice(report_.notices.back());
}

Call Session::execute(const Request& request, std::optional<base::Milliseconds> kill_after) {
  return driver_.run(make_operation(request, settings_, metadata_, node_), kill_after);
}

Call Session::run(const Request& request, std::optional<base::Milliseconds> kill_after) {
  if (driver_.interrupted()) {
    return {.action = request.action, .status = model::ExecutionStatus::kCancelled};
  }
  const bool starts = request.action == "start" && may_be_ == Role::kStopped;
  if (starts) may_be_ = Role::kStarted;
  if (request.action == "promote") may_be_ = Role::kPromoted;
  Call call = execute(request, kill_after);
  if (call.exited_with(model::ExitCode::kRunningPromoted) && may_be_ == Role::kStarted) {
    may_be_ = Role::kPromoted;
  }
  if (!call.exited_with(model::ExitCode::kOk)) return call;
  if (starts) start_time_ = std::min(start_time_.value_or(call.run_time), call.run_time);
  if (request.action == "demote" && may_be_ == Role::kPromoted) may_be_ = Role::kStarted;
  if (request.action == "stop") may_be_ = Role::kStopped;
  return call;
}

bool Session::judge(Rule rule, const std::string& step, const Call& call,
                    std::initializer_list<model::ExitCode> codes) {
  const bool passed = std::any_of(codes.begin(), codes.end(),
                                  [&](model::ExitCode code) { return call.exited_with(code); });
  Check check{.rule = rule, .step = step, .call = call};
  if (!passed) {
    check.verdict = Verdict::kFailed;
    check.message = base::cat(call.action, " ", describe_end(call), "; expected exit code ",
                              describe_code(*codes.begin()));
  }
  // The checks with a hung service exist to provoke a timeout, so they keep their rule.
  if (call.status == model::ExecutionStatus::kTimedOut && rule != Rule::kHang) {
    check.rule = Rule::kTimeout;
  }
  record(std::move(check));
  return passed && !driver_.interrupted();
}

bool Session::expect_success(Rule rule, const std::string& step, const Request& request) {
  return judge(rule, step, run(request), {model::ExitCode::kOk});
}

bool Session::expect_role(Rule rule, const std::string& step, const Request& request) {
  using model::ExitCode;
  const Call call = run(request);
  if (request.role == Role::kStarted) {
    return judge(rule, step, call, {ExitCode::kOk, ExitCode::kDegraded});
  }
  if (request.role == Role::kPromoted) {
    return judge(rule, step, call, {ExitCode::kRunningPromoted, ExitCode::kDegradedPromoted});
  }
  if (judge(rule, step, call, {ExitCode::kNotRunning})) return true;
  // The agent's stop has claimed success, but its monitor disagrees.
  if (start_time_) may_be_ = std::max(may_be_, Role::kStarted);
  return false;
}

bool Session::expect_role(Rule rule, const std::string& step, Role role) {
  return expect_role(rule, step, monitor_request(role));
}

Request Session::request_for(const Transition& transition) const {
  Request request{.action = transition.action};
  if (gets_notifications(settings_, metadata_)) request.transition = transition;
  return request;
}

void Session::notify(const std::string& type, const Transition& transition) {
  if (!wants(Rule::kNotify) || !gets_notifications(settings_, metadata_)) return;
  expect_success(Rule::kNotify, base::cat("notify ", type, "-", transition.action),
                 {.action = "notify", .transition = transition, .notify_type = type});
}

bool Session::change_role(Rule rule, const std::string& step, const Transition& transition) {
  // The cluster notifies only the instances that are running.
  if (transition.action != "start") notify("pre", transition);
  if (!expect_success(rule, step, request_for(transition))) return false;
  if (transition.action != "stop") notify("post", transition);
  return true;
}

bool Session::expect_no_processes(Rule rule, const std::string& step) {
  if (!wants(Rule::kLeftoverProcesses) || driver_.interrupted()) return true;
  std::vector<Descendant> at_first = driver_.descendants().list();
  const std::vector<Descendant> left =
      at_first.empty() ? at_first : driver_.wait_for_processes(settings_.settle_time);
  // A process that was already exiting matters only if it is stuck there.
  std::erase_if(at_first, [](const Descendant& each) { return each.exiting; });
  Check check{.rule = rule, .step = step};
  if (!left.empty()) {
    check.verdict = Verdict::kFailed;
    check.message = base::cat("these processes were still running after ",
                              settings_.settle_time.count(), " ms: ", describe(left));
    driver_.kill_processes();
  } else if (!at_first.empty()) {
    check.verdict = Verdict::kWarning;
    check.message =
        base::cat("these processes ended only after the action had returned: ", describe(at_first));
  }
  record(std::move(check));
  return left.empty();
}

void Session::clean_up() {
  if (may_be_ != Role::kStopped) {
    if (may_be_ == Role::kPromoted && promotable()) {
      execute(request_for({"demote", Role::kPromoted}));
    }
    execute(request_for({"stop", Role::kStarted}));
  }
  const std::vector<Descendant> survivors = driver_.kill_processes();
  if (!survivors.empty()) {
    notice(base::cat("these processes survived SIGKILL: ", describe(survivors)));
  }
  if (may_be_ == Role::kStopped) return;
  const Call probe = execute(probe_request(Role::kStopped));
  driver_.kill_processes();
  if (probe.exited_with(model::ExitCode::kNotRunning)) return;
  notice(base::cat("the tester ran stop and killed the agent's processes, but monitor then ",
                   describe_end(probe),
                   "; check for state that remains, such as a file, an address or a mount"));
}

}  // namespace systole::tester
