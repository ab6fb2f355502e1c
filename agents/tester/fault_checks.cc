#include <signal.h>

#include <string>

#include "agents/tester/checks.h"
#include "agents/tester/session.h"
#include "lib/base/strings.h"

namespace systole::tester {
namespace {

/// A start is killed after each of the inner boundaries of this many equal parts of its run time.
constexpr int kStartParts = 4;

bool start_and_monitor(Session& session, Rule rule, const std::string& when) {
  return session.expect_success(rule, "start " + when,
                                session.request_for({"start", Role::kStopped})) &&
         session.expect_role(rule, "monitor after that start", Role::kStarted);
}

bool stop_and_monitor(Session& session, Rule rule, const std::string& when) {
  if (!session.expect_success(rule, "stop " + when,
                              session.request_for({"stop", Role::kStarted}))) {
    return false;
  }
  const bool stopped = session.expect_role(rule, "monitor after that stop", Role::kStopped);
  // After an ordinary stop, a process that remains is not caused by the fault.
  session.expect_no_processes(rule == Rule::kStop ? Rule::kLeftoverProcesses : rule,
                              "look for processes after that stop");
  return stopped;
}

/// Whether the running service has a process of its own, after its helpers have ended.
bool has_daemon(Session& session, Rule rule, const std::string& step) {
  if (!session.driver().wait_for_processes(session.settings().settle_time).empty()) return true;
  session.record({.rule = rule,
                  .step = step,
                  .verdict = Verdict::kSkipped,
                  .message = "the agent has not started a process that keeps running"});
  return false;
}

/// The service runs before and after this check.
bool check_crash(Session& session) {
  const std::string step = "monitor after the service was killed";
  if (!has_daemon(session, Rule::kCrash, step)) return true;
  if (session.driver().interrupted()) return false;
  session.driver().kill_processes();
  const Call call = session.run(monitor_request(Role::kStarted));
  // Every error code makes the cluster recover the service, although 7 or 1 is the usual one.
  const bool healthy = call.code == model::ExitCode::kOk || call.code == model::ExitCode::kDegraded;
  session.judge(Rule::kCrash, step, call, {healthy ? model::ExitCode::kNotRunning : call.code});
  return stop_and_monitor(session, Rule::kCrash, "after the service was killed") &&
         start_and_monitor(session, Rule::kCrash, "after the crash");
}

/// The service runs before this check, and is stopped after it.
bool check_hang(Session& session) {
  const std::string when = "while the service is frozen with SIGSTOP";
  if (!has_daemon(session, Rule::kHang, "stop " + when)) {
    return stop_and_monitor(session, Rule::kStop, "again");
  }
  if (session.driver().interrupted()) return false;
  session.driver().descendants().signal_all(SIGSTOP);
  const bool stopped = stop_and_monitor(session, Rule::kHang, when);
  session.driver().descendants().signal_all(SIGCONT);
  return stopped;
}

bool check_interrupted_start(Session& session) {
  const Rule rule = Rule::kInterruptedStart;
  const Request start = session.request_for({"start", Role::kStopped});
  const base::Milliseconds usual = session.start_time().value_or(base::Milliseconds(0));
  for (int part = 1; part < kStartParts; ++part) {
    const std::string step =
        base::cat("kill start after ", 100 * part / kStartParts, "% of its usual run time");
    const Call call = session.run(start, usual * part / kStartParts);
    const bool killed = call.status == model::ExecutionStatus::kCancelled;
    if (!killed && !call.exited_with(model::ExitCode::kOk)) {
      // The previous round has left something behind that prevents a start.
      return session.judge(rule, "start after an interrupted start", call, {model::ExitCode::kOk});
    }
    session.record({.rule = rule,
                    .step = step,
                    .verdict = killed ? Verdict::kPassed : Verdict::kSkipped,
                    .message = killed ? "" : "start finished before it could be killed",
                    .call = call});
    if (!stop_and_monitor(session, killed ? rule : Rule::kStop, "after that start")) return false;
  }
  return start_and_monitor(session, rule, "after an interrupted start") &&
         stop_and_monitor(session, Rule::kStop, "for the last time");
}

}  // namespace

bool check_faults(Session& session) {
  if (!start_and_monitor(session, Rule::kStart, "again")) return false;
  if (session.wants(Rule::kCrash) && !check_crash(session)) return false;
  const bool stopped = session.wants(Rule::kHang) ? check_hang(session)
                                                  : stop_and_monitor(session, Rule::kStop, "again");
  return stopped && (!session.wants(Rule::kInterruptedStart) || check_interrupted_start(session));
}

}  // namespace systole::tester
