#pragma once

#include <string>
#include <vector>

#include "crmd/admin/mirrors/lone_copy.h"
#include "lib/cli/command.h"
#include "policy/status/status.h"

/// What a person is asked before declaring nodes to be off.
namespace systole::crmd::fences {

/// Asks `question` unless --yes is given. Errors: kCancelled, and kUsage without text output.
base::Result<void> ask_unless_yes(const cli::Call& call, const std::string& question);

/// The same, but it first says for each mirror of the `absent` nodes whether writes can be lost.
/// `question` may be empty.
base::Result<void> ask_with_mirrors(const cli::Call& call, const std::string& question,
                                    const std::vector<std::string>& absent,
                                    mirrors::LoneCopies& mirrors, machines::Runner& runner);

/// Starts these mirrors when the nodes are off. It asks again if a standby's right to take over has
/// expired during the fencing.
base::Result<void> start_mirrors(const cli::Call& call, const std::vector<std::string>& absent,
                                 mirrors::LoneCopies& mirrors, machines::Runner& runner);

/// Whether the cluster still has contact with a node, which therefore cannot be off.
bool still_answers(const policy::Node& node);
/// The objection to confirming such a node.
std::string still_answers_clause(const std::string& node);

/// The question before a person confirms that `nodes` are off.
std::string power_question(const std::string& nodes);

}  // namespace systole::crmd::fences
