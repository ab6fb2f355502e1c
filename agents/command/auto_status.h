#pragma once

#include <string>

#include "agents/command/shell.h"
#include "agents/command/state_file.h"

/// The convention `auto` of the agent `script`. Heartbeat needed no working `status`, so many
/// scripts have none, or one that always gives the same answer. The status therefore counts only
/// after it has shown the service running since the last start, or if it reports a stopped service
/// beyond doubt.
namespace systole::command {

/// Whether the output of a status command says that the service runs, in Heartbeat's words.
bool text_says_running(const std::string& text);

/// What is known about the status command of one resource on this node. Version 1 of its file is
/// the line "version 1" and a line with one word and the exit code from before the start.
class AutoStatus {
 public:
  explicit AutoStatus(const native::Call& call);

  /// Whether the status command has shown the service running.
  bool is_proven() const;
  /// Whether the script does not know the action `status` at all.
  static bool is_refusal(const Answer& answer);
  /// Whether the answer is that of a working status command about a stopped service.
  static bool shows_stopped(const Answer& answer);

  /// Records the answer from before a start, when the service was stopped.
  base::Result<void> begin(const Answer& stopped);
  base::Result<void> forget();

  /// The state of the service. An unproven status leaves it to `remembered`.
  native::Outcome judge(const Answer& answer, State remembered);

 private:
  enum class Evidence {
    kNone,
    kFailedWhenStopped,  ///< the exit code was not 0 before the start
    kWords,              ///< proven, but only by its output
    kExitCode,           ///< proven by a change of its exit code to 0
  };

  bool is_stopped_code(int code) const;
  base::Result<void> save(Evidence evidence);

  std::string path_;
  Evidence evidence_ = Evidence::kNone;
  int stopped_code_ = 0;
};

}  // namespace systole::command
