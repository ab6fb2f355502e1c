#pragma once

#include <initializer_list>
#include <optional>
#include <string>

#include "agents/tester/driver.h"
#include "agents/tester/operation.h"
#include "agents/tester/report.h"
#include "agents/tester/settings.h"
#include "lib/ocf/metadata.h"

namespace systole::tester {

/// One test of one agent: runs steps, judges their results and collects the report.
///
/// After an interrupt, steps are neither run nor recorded and count as failed, so every sequence of
/// checks ends quickly without testing for the interrupt itself.
class Session {
 public:
  /// The arguments must outlive the session.
  Session(const Settings& settings, const Listener& listener, Driver& driver);

  const Settings& settings() const { return settings_; }
  Driver& driver() { return driver_; }
  Report& report() { return report_; }
  const ocf::Metadata& metadata() const { return metadata_; }
  void set_metadata(ocf::Metadata metadata) { metadata_ = std::move(metadata); }
  bool promotable() const;

  /// Whether the checks of a rule should run.
  bool wants(Rule rule) const { return !settings_.skipped.contains(rule); }

  void record(Check check);
  void notice(const std::string& message);

  /// Runs an action without judging it.
  Call run(const Request& request, std::optional<base::Milliseconds> kill_after = {});

  /// Records whether the call exited with one of the codes, and returns that. A call that timed out
  /// is recorded under Rule::kTimeout.
  bool judge(Rule rule, const std::string& step, const Call& call,
             std::initializer_list<model::ExitCode> codes);

  /// Runs an action and records whether it exits with 0.
  bool expect_success(Rule rule, const std::string& step, const Request& request);

  /// Runs a monitor and records whether it reports `request.role`.
  bool expect_role(Rule rule, const std::string& step, const Request& request);
  /// The same for a recurring monitor.
  bool expect_role(Rule rule, const std::string& step, Role role);

  /// Runs start, stop, promote or demote with the notifications that the cluster sends before and
  /// after it, and records whether the action exits with 0.
  bool change_role(Rule rule, const std::string& step, const Transition& transition);

  /// The request for the action of a transition.
  Request request_for(const Transition& transition) const;

  /// Records whether the agent has no processes left, and kills those that it has, so that one
  /// defect is not reported by every later check.
  bool expect_no_processes(Rule rule, const std::string& step);

  /// The shortest time that the agent has needed to start the stopped service.
  std::optional<base::Milliseconds> start_time() const { return start_time_; }

  /// Demotes and stops the service unless it is known to be stopped, and kills the processes that
  /// remain. It does nothing to a service that the test has not started. It runs after an
  /// interrupt too, and gives a notice if something may still be running.
  void clean_up();

 private:
  void notify(const std::string& type, const Transition& transition);
  Call execute(const Request& request, std::optional<base::Milliseconds> kill_after = {});

  const Settings& settings_;
  const Listener& listener_;
  Driver& driver_;
  std::string node_;
  ocf::Metadata metadata_;
  Report report_;
  std::optional<base::Milliseconds> start_time_;

  /// What the test's own actions may have left behind. A stop that succeeds resets it.
  Role may_be_ = Role::kStopped;
};

/// A recurring monitor that expects the role.
Request monitor_request(Role role);
/// A probe that expects the role.
Request probe_request(Role role);

}  // namespace systole::tester
