#pragma once

#include <optional>
#include <string>
#include <vector>

#include "crmd/cli/nodes/session.h"
#include "crmd/cli/nodes/steps.h"

/// Tests a corosync.conf, and puts it into effect on running nodes.
namespace systole::crmd::nodes {

inline constexpr const char* kConfPath = "/etc/corosync/corosync.conf";

/// Why the node's Corosync would refuse to start with `text`; nothing if it accepts the text. The
/// test writes no file and no log.
base::Result<std::optional<std::string>> conf_refusal(Session& node, const std::string& text);

/// The same for a file that a command is about to write, as the error kInvalidArgument.
base::Result<void> test_new_conf(Session& node, const std::string& text);

/// Writes `text` on `nodes` in their order, and has Corosync load it unless it has. After a failure
/// it restores and reloads the previous files; the error says where that has failed too.
base::Result<void> roll_out_conf(const std::string& text, const std::vector<Session*>& nodes,
                                 Steps& steps);

}  // namespace systole::crmd::nodes
