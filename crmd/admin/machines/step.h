#pragma once

#include <functional>
#include <string>
#include <vector>

#include "crmd/admin/machines/machine.h"

namespace systole::crmd::machines {

/// One piece of work on machines. A command plans a list of steps, and gives it to the Runner.
struct Step {
  /// A sentence that is printed before the work: "Disabling nginx.service on node1."
  /// It is empty for a step that continues the work of the one before.
  std::string description{};
  /// Whether the work is unnecessary. A step without this test always runs.
  std::function<base::Result<bool>()> is_done{};
  std::function<base::Result<void>()> run{};
  /// Restores what `run` has changed. It is also called if `run` itself has failed, so it must cope
  /// with partial work. A step without it is a point of no return: once it has begun, the steps
  /// before it stay too, and the same command must be able to finish the job.
  std::function<base::Result<void>()> take_back{};
  /// It needs no `take_back`, and is no point of no return, because a failure leaves nothing
  /// behind.
  bool is_atomic = false;
  /// If this step cannot be taken back, the steps before it stay too, because they need its result
  /// undone.
  bool protects_earlier_steps = false;
  /// It is taken back after all steps without this flag, for example because it starts a program
  /// that must find their work undone. The steps with the flag are taken back in reverse order.
  bool is_taken_back_last = false;
  /// In the plan of a change: the step runs only if the user answers this question with yes.
  std::string question{};
  /// Instead of all the above: returns steps that can be planned only when the earlier ones have
  /// run.
  std::function<base::Result<std::vector<Step>>()> plan{};
};
using Steps = std::vector<Step>;

/// The Step::take_back of a step that changes nothing that lasts.
inline base::Result<void> nothing_to_take_back() {
  return {};
}

void append(Steps& steps, Steps more);

/// Changes nothing itself: it checks or waits, or calls a function that runs steps of its own.
Step passive_step(std::function<base::Result<void>()> work);

/// Runs `work` only after the steps that follow it have been taken back.
Step closing_take_back(std::function<base::Result<void>()> work);

// The machine must outlive the steps that these return.

/// Writes a regular file unless it has this content, and then runs `reload` unless that is empty.
/// Taking it back restores the previous file or removes the new one, and reloads again.
Step write_step(std::string description, Machine& machine, FileInfo file, std::string content,
                Job reload = {});

/// Runs `job`, which `undo` takes back. With an empty `undo`, the step is a point of no return.
Step job_step(std::string description, Machine& machine, Job job, Job undo = {});

}  // namespace systole::crmd::machines
