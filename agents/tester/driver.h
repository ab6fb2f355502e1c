#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "agents/executor/shell/agent_runner.h"
#include "agents/tester/descendants.h"
#include "agents/tester/report.h"
#include "agents/tester/settings.h"
#include "agents/tester/workspace.h"
#include "lib/base/result.h"
#include "lib/daemon/event_loop.h"
#include "lib/process/command.h"

namespace systole::tester {

/// Runs the actions of one agent through the executor's AgentRunner and keeper, one at a time, and
/// watches the processes that they leave. It handles SIGCHLD, SIGINT, SIGTERM, SIGHUP, SIGQUIT and
/// SIGPIPE, so a process may have only one Driver at a time.
class Driver {
 public:
  /// Returns kNoSuchFile if the keeper is not installed, and the errors of Workspace::create().
  static base::Result<std::unique_ptr<Driver>> create(const Settings& settings);
  Driver(const Driver&) = delete;
  Driver& operator=(const Driver&) = delete;

  /// Runs an operation and waits for its result. After `kill_after`, or when the tester is
  /// interrupted, the agent is killed in the same way as at a timeout.
  Call run(const executor::Operation& operation, std::optional<base::Milliseconds> kill_after = {});

  /// Runs meta-data as the controller does, which is without the executor and without parameters.
  /// `text` receives the complete output.
  Call run_metadata(std::optional<process::User> user, std::string& text);

  /// Waits until the agent has no process left, but at most for `limit`. Returns those that remain.
  std::vector<Descendant> wait_for_processes(base::Milliseconds limit);

  /// Kills all processes of the agent. Returns those that survive SIGKILL.
  std::vector<Descendant> kill_processes();

  /// Whether the tester has received a signal that asks it to end.
  bool interrupted() const { return interrupted_; }
  const Descendants& descendants() const { return descendants_; }
  const Workspace& workspace() const { return *workspace_; }

 private:
  Driver(const Settings& settings, std::unique_ptr<Workspace> workspace);
  base::Result<void> watch_signals();
  void on_ended(executor::RunId run, const executor::AgentResult& result);
  void kill_action();

  ocf::AgentName agent_;
  std::optional<base::Milliseconds> timeout_;
  std::unique_ptr<Workspace> workspace_;
  executor::AgentRunnerSettings runner_settings_;
  Descendants descendants_;
  daemon::EventLoop loop_;
  executor::AgentRunner runner_;
  std::vector<daemon::Watch> signals_;
  bool interrupted_ = false;

  /// The latest run, whether the tester has killed it, and its result once it has ended.
  executor::RunId run_{};
  bool killed_ = false;
  std::optional<Call> result_;
};

}  // namespace systole::tester
