#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "crmd/admin/machines/step.h"
#include "lib/base/result.h"
#include "lib/cli/command.h"

namespace systole::crmd::machines {

/// Lets the command go on when its terminal or its ssh connection is lost, as under nohup. Half of
/// its work could leave a service stopped, and nobody would read the advice on that.
void survive_lost_terminal();

/// Runs the steps of a command, and prints its progress. After a failure or an interruption,
/// it tells the user whether any machine has been changed. Only one may exist at a time.
class Runner {
 public:
  explicit Runner(cli::Call& call);
  ~Runner();
  Runner(const Runner&) = delete;
  Runner& operator=(const Runner&) = delete;

  /// Runs the steps that are not done. After a failure it takes them back in reverse order, as far
  /// as the last point of no return. After a success they stay.
  base::Result<void> run(const Steps& steps);
  /// The same for steps that prepare a commit. If that then fails, call take_back(), while the
  /// steps' machines still exist.
  base::Result<void> run_before_commit(const Steps& steps);
  /// Returns `error`, with a line for each step that could not be taken back.
  base::Error take_back(base::Error error);

  /// Whether take_back() would undo all that has been done.
  bool can_take_back() const { return !has_lasting_change_; }
  /// Between these two calls, a failure does not take back the steps that have run before.
  Steps set_steps_aside() { return std::exchange(reversible_, {}); }
  void replace_steps(Steps steps) { reversible_ = std::move(steps); }

  void say(const std::string& sentence);
  /// Records a lasting change that is no step, such as a commit. The steps so far stay.
  void note_change();

  /// `error` with a sentence about the state of the machines.
  base::Error explain(const base::Error& error) const;

  /// These two print the JSON of schemas/api/steps-1.schema.json, and return the exit code.
  int finish();
  int refuse(const std::vector<std::string>& objections);

  /// Ends a dry run, whose result is a corosync.conf.
  int show_conf(const std::string& text);

 private:
  int report(std::string_view result, int code);

  cli::Call& call_;
  std::vector<std::string> sentences_;
  Steps reversible_;  ///< the steps that have begun since the last point of no return
  bool has_lasting_change_ = false;
  bool has_taken_back_ = false;
};

}  // namespace systole::crmd::machines
