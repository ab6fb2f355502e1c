#pragma once

#include <optional>
#include <string>
#include <vector>

#include "crmd/machines/machine.h"
#include "crmd/machines/runner.h"

/// Tests a corosync.conf, and puts it into effect on running nodes.
namespace systole::crmd::machines {

inline constexpr const char* kConfPath = "/etc/corosync/corosync.conf";

/// Why the node's Corosync would refuse to start with `text`; nothing if it accepts the text. The
/// test writes no file and no log.
base::Result<std::optional<std::string>> conf_refusal(Machine& node, const std::string& text);

/// The same for a file that a command is about to write, as the error kInvalidArgument.
base::Result<void> test_new_conf(Machine& node, const std::string& text);

/// Writes `text` on `nodes` in their order, and has Corosync load it unless it has. After a failure
/// it restores and reloads the previous files; the error says where that has failed too.
base::Result<void> roll_out_conf(const std::string& text, const std::vector<Machine*>& nodes,
                                 Runner& runner);

}  // namespace systole::crmd::machines
