#pragma once

#include "crmd/cli/fence/actions.h"

namespace systole::crmd::fence_command {

/// What the command line calls the witness, in the place of an agent or a device.
inline constexpr std::string_view kWitnessWord = "witness";

// These return the exit code.

/// Sets a witness up, or replaces the present one.
base::Result<int> add_witness(const Addition& addition);
base::Result<int> remove_witness(cli::Call& call, change::Application& application);

}  // namespace systole::crmd::fence_command
