#pragma once

#include <functional>
#include <optional>
#include <string>

#include "fencing/core/state.h"

namespace systole::fencing {

/// What to run.
struct RunOrder {
  RunPurpose purpose;
  std::string device;
  Action action = Action::kMonitor;
  std::string target;
  milliseconds timeout{0};
  milliseconds delay{0};
  std::optional<Device> definition{};  ///< as in Run
};

/// Takes a run: waits for its delay and for a free place at the device (pcmk_action_limit), tries
/// again after failures (pcmk_<action>_retries). Its end goes to whom the purpose names. A run that
/// changes power goes before others, and takes the place of a monitor or list that is running,
/// which starts over afterwards: nobody's recovery waits for a status check. The delay ends early
/// if the device reports that the target is off.
void start_run(Context& context, RunOrder order);

/// Adds a run that waits until run_delay_over() is called for it.
Run& add_run(Context& context, RunOrder order);

/// Ends a run that has not started, and reports `result` for it.
void end_unstarted_run(Context& context, RunId id, const ActionResult& result);

/// The shell's result of a run.
void agent_finished(Context& context, const AgentFinished& event);

/// Whether this result of the action status says that the target is off.
bool reports_off(const ActionResult& result);

/// Whether it also says so in the words of the agents' library. The exit status alone can mean that
/// the agent's arguments were wrong.
bool states_off(const ActionResult& result);

/// The delay of a run is over.
void run_delay_over(Context& context, RunId run);

/// A run that was refused by a busy device may try again.
void run_rest_over(Context& context, RunId run);

TimerKey run_timer(TimerKey::Kind kind, RunId run);

/// Asks the device of a delayed run whether its target is off already.
void start_status_run(Context& context, const Run& delayed, milliseconds timeout);

/// Keeps the owner and the clients from giving up while the run of an attempt waits for `time`.
void announce_wait(Context& context, const Run& run, milliseconds time);

/// Kills the chosen runs, and reports no result for them.
void drop_runs_if(Context& context, const std::function<bool(const Run&)>& is_chosen);

/// Kills the runs of an operation that ended.
void drop_runs_of(Context& context, const std::string& operation);

/// Fails the runs of a device that is gone.
void drop_runs_of_device(Context& context, const std::string& device);

}  // namespace systole::fencing
