#pragma once

#include <string>

#include "crmd/cli/mirror/lone_copy.h"
#include "lib/cli/command.h"

/// `systole fence node` and `systole fence confirm`.
namespace systole::crmd::fence_command {

/// Runs the action that the first argument names, and returns the exit code.
base::Result<int> run_manual_action(cli::Call& call, const cli::Command& command);

/// Asks `question` unless --yes is given. Errors: kCancelled, and kUsage without text output.
base::Result<void> ask_unless_yes(const cli::Call& call, const std::string& question);

/// The same, but it first says for each mirror of the `absent` nodes whether writes can be lost.
/// `question` may be empty.
base::Result<void> ask_with_mirrors(const cli::Call& call, const std::string& question,
                                    const std::vector<std::string>& absent,
                                    mirror_command::LoneCopies& mirrors, nodes::Steps& steps);

/// Starts these mirrors when the nodes are off. It asks again if a standby's right to take over has
/// expired during the fencing.
base::Result<void> start_mirrors(const cli::Call& call, const std::vector<std::string>& absent,
                                 mirror_command::LoneCopies& mirrors, nodes::Steps& steps);

/// The question before a person confirms that `nodes` are off.
std::string power_question(const std::string& nodes);

}  // namespace systole::crmd::fence_command
