#pragma once

#include <optional>
#include <string>

#include "lib/ocf/agent.h"

namespace systole::crmd::check_command {

/// The unit of a systemd, service or lsb agent if the machine starts it at boot. This reads the
/// links that `systemctl enable` and `update-rc.d` make below `root`, so it needs no privileges and
/// no running systemd.
std::optional<std::string> unit_enabled_at_boot(const ocf::AgentName& agent,
                                                const std::string& root = "");

}  // namespace systole::crmd::check_command
