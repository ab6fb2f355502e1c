#pragma once

#include "crmd/admin/change/application.h"

namespace systole::crmd::services {

/// Lets each member that the plan stops read its file on its node, and objects if it could not
/// start again. The file may be on the service's disk, which moves after a failed start.
void review_files_before_restart(const cli::Call& call, change::Preview& preview);

}  // namespace systole::crmd::services
