#pragma once

#include "crmd/admin/cli/fence/actions.h"

namespace systole::crmd::fence_command {

// These return the exit code.

/// Sets a witness up, or replaces the present one.
base::Result<int> add_witness(const Addition& addition);
base::Result<int> remove_witness(cli::Call& call, change::Application& application);

}  // namespace systole::crmd::fence_command
