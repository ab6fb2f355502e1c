#pragma once

#include <optional>
#include <string>
#include <vector>

#include "agents/native/mirror/core/driver.h"
#include "agents/native/mirror/core/observation.h"
#include "lib/base/result.h"
#include "lib/process/command.h"

/// DRBD's programs and its file in /proc.
namespace systole::mirror {

/// Finds the program `argv[0]`.
process::Command tool_command(std::vector<std::string> argv);

/// The output, or an error with the program's own message.
base::Result<std::string> output_of(const process::Command& command,
                                    const process::Outcome& outcome);

/// Errors: kNoSuchFile if the program is not installed.
base::Result<std::string> run_tool(std::vector<std::string> argv, base::Milliseconds timeout);

bool is_module_loaded();
Driver read_driver();

/// Nothing if the device does not exist. This starts no process, and waits for no disk.
base::Result<std::optional<DrbdState>> read_drbd(std::int64_t minor);

}  // namespace systole::mirror
