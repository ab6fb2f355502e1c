#pragma once

#include <string_view>

#include "lib/base/result.h"
#include "lib/process/unique_fd.h"

namespace systole::mirror {

/// Locks run_path(mirror, ending) until the result is closed. Errors: kBusy after 35 s.
base::Result<process::UniqueFd> lock_run_file(std::string_view mirror, std::string_view ending);

}  // namespace systole::mirror
