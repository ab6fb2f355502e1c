#pragma once

#include <functional>

#include "agents/executor/core/step.h"
#include "fencing/core/effect.h"
#include "fencing/core/event.h"

namespace systole::simulation {

/// The programs that a machine with a witness runs beside the cluster manager. Their agents replace
/// those of Services.
class Equipment {
 public:
  struct AgentRun {
    executor::StartAgent order;
    std::function<bool()> runs;  ///< false once the agent has been killed
    std::function<void(executor::AgentResult)> done;
  };

  virtual ~Equipment() = default;

  virtual void on_boot() = 0;
  virtual void on_power_loss() = 0;
  virtual void on_reset_demanded() = 0;
  /// Also called when the controller has ended.
  virtual void on_cib_changed() = 0;
  /// The cluster manager has stopped in good order, and stays stopped until the next boot.
  virtual void on_manager_stopped() = 0;
  virtual fencing::GuardAnswered ask_guard(const fencing::AskGuard& question) = 0;
  virtual void run_agent(const AgentRun& run) = 0;
};

}  // namespace systole::simulation
