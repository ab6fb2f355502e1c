#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "fencing/core/effect.h"
#include "lib/ocf/secrets.h"
#include "lib/process/runner.h"

namespace systole::daemon {
class EventLoop;
}

namespace systole::fencing {

/// Runs fence agents (fence-agents API): parameters as lines on standard input, the whole process
/// group killed at the timeout.
class AgentRunner {
 public:
  using Finished = std::function<void(RunId, ActionResult)>;
  using Described = std::function<void(const std::string& agent, AgentCapabilities)>;

  struct Folders {
    std::string agents;                                      ///< where the programs fence_* are
    std::string secrets = std::string(ocf::kSecretsFolder);  ///< where cibsecret keeps values
  };

  /// `finished` is called from the loop, once for each run that is not killed.
  AgentRunner(daemon::EventLoop& loop, Folders folders, Finished finished);

  /// Runs an agent, with the values that its secret parameters have now. Where one is missing the
  /// run fails (kNoSecrets) and names it.
  void run(RunAgent order);
  void kill(RunId run);

  /// Reads the agent's metadata unless it is known; `described` is called from the loop, also when
  /// there is none to be read. That agent is asked again the next time.
  void describe(const std::string& agent, Described described);

  /// What is known of the agent. One of the older plugin interface can do everything.
  AgentCapabilities capabilities(const std::string& agent) const;

 private:
  void ended(const RunAgent& order, const process::Outcome& outcome);
  /// Also puts the secrets into `order`, so that they can be masked in an error.
  base::Result<std::string> input_lines(RunAgent& order) const;
  void fail(const RunAgent& order, ExecutionStatus status, const std::string& reason);
  std::string program(const std::string& agent) const;

  daemon::EventLoop& loop_;
  Folders folders_;
  Finished finished_;
  process::Runner runner_;
  std::vector<std::string> environment_;
  std::map<RunId, process::RunNumber> running_;
  std::map<std::string, AgentCapabilities> known_;
  std::map<std::string, bool> asking_;
};

/// What a run's end means. `order` names device, agent and action in the reason.
ActionResult judge_outcome(const RunAgent& order, const process::Outcome& outcome);

}  // namespace systole::fencing
