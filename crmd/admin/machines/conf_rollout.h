#pragma once

#include <optional>
#include <string>
#include <vector>

#include "crmd/admin/machines/machine.h"
#include "crmd/admin/machines/runner.h"

/// Tests a corosync.conf, and puts it into effect on running nodes.
namespace systole::crmd::machines {

inline constexpr const char* kConfPath = "/etc/corosync/corosync.conf";

/// Why the node's Corosync would refuse to start with `text`; nothing if it accepts the text. The
/// test writes no file and no log.
base::Result<std::optional<std::string>> conf_refusal(Machine& node, const std::string& text);

/// The same for a file that a command is about to write, as the error kInvalidArgument.
base::Result<void> test_new_conf(Machine& node, const std::string& text);

/// kUnsafe unless these nodes have the same corosync.conf, as a reload requires.
base::Result<void> expect_same_conf(const std::vector<Machine*>& nodes);

/// Has all members of the node's Corosync read their files again. Fails if this node refuses them.
base::Result<void> reload_corosync(Machine& node);

/// Writes `text` on `nodes` in their order, and has Corosync load it unless it has. Taking that
/// back restores and reloads the previous files.
Step conf_rollout(const std::string& text, const std::vector<Machine*>& nodes);

}  // namespace systole::crmd::machines
