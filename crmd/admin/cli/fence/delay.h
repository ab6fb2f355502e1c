#pragma once

#include "lib/cli/command.h"

namespace systole::crmd::fence_command {

/// `systole fence delay [DURATION]`
base::Result<int> set_delay(cli::Call& call);

}  // namespace systole::crmd::fence_command
