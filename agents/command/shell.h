#pragma once

#include <chrono>
#include <string>
#include <string_view>
#include <vector>

#include "agents/native/common/call.h"
#include "agents/native/common/outcome.h"
#include "lib/process/command.h"
#include "lib/process/unique_fd.h"

namespace systole::command {

inline constexpr native::Parameter kUserParameter{
    .name = "user",
    .summary = "User who runs the commands",
    .description =
        "The commands run as this user, with its primary group only. The default is root."};

/// How a command ended.
struct Answer {
  /// Not ok if the command gave no exit code of its own. Exit::kInstalled means that it never ran,
  /// because the program or the user does not exist.
  native::Outcome problem{};
  int code = 0;
  std::string out{};
  std::string summary{};  ///< the first line of stdout, or else of stderr

  bool succeeded() const { return problem.ok() && code == 0; }
  /// A failure for an exit reason: "start_cmd exited with 1: SUMMARY".
  native::Outcome failure(std::string_view subject) const;
};

/// Runs the commands of one action, within the action's timeout. Each command has its own process
/// group, so this class passes on the SIGTERM that the executor sends to the agent's group.
class Shell {
 public:
  /// `call` must outlive this object. For run() and validate(), its table must have kUserParameter.
  explicit Shell(const native::Call& call);

  /// Runs a command line with /bin/sh as the configured user. A `limit` of zero means the rest of
  /// the action's time.
  Answer run(const std::string& line, std::chrono::milliseconds limit = {});
  /// Runs a program as the agent's own user.
  Answer run_program(std::vector<std::string> argv);

  /// Waits before another attempt. Returns false if the action's time is used up.
  bool pause(std::chrono::milliseconds time);

  /// Checks that the user exists and that each named parameter that is set is valid shell syntax.
  native::Outcome validate(const std::vector<std::string_view>& parameters);

 private:
  Answer execute(const process::Command& command, std::chrono::milliseconds limit);
  std::chrono::milliseconds time_left() const;

  const native::Call& call_;
  std::chrono::steady_clock::time_point deadline_;
  process::UniqueFd terminate_;
};

}  // namespace systole::command
